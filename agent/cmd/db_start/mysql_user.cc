#include "agent/cmd/db_start/mysql_user.h"

#include <grp.h>
#include <unistd.h>

#include "agent/clients/service_users.h"
#include "agent/cmd/db_start/process.h"
#include "common/strings.h"

namespace skep::agent::db_start {
namespace {

/// Replaces the line of `mysql` in /etc/passwd or /etc/group. `fields` are those after the
/// password.
void replace_mysql_entry(const std::string& path, const std::string& fields) {
  const std::string entry = "mysql:x:" + fields;
  auto lines = split_lines(read_regular_file(path).value_or(""));
  if (contains(lines, entry)) return;
  std::erase_if(lines, [](const std::string& line) { return line.starts_with("mysql:"); });
  lines.push_back(entry);
  write_durably(path, join(lines, "\n") + "\n", std::nullopt, 0644);
}

}  // namespace

void assign_mysql_id() {
  const std::string id = environment_or(kDatabaseUserVariable, "");
  if (id.empty()) return;
  replace_mysql_entry("/etc/group", id + ":");
  replace_mysql_entry("/etc/passwd", id + ":" + id + ":MariaDB:/var/lib/mysql:/bin/false");
  // Position recovery uses the image's own socket directory, which belongs to the old ID.
  constexpr const char* kImageSocketDirectory = "/run/mysqld";
  const Owner mysql = find_mysql_user();
  ensure_directory(kImageSocketDirectory);
  require(::lchown(kImageSocketDirectory, mysql.user, mysql.group) == 0, kImageSocketDirectory);
}

/// A static program cannot use getpwnam().
Owner find_mysql_user() {
  for (const std::string& line : split_lines(read_regular_file("/etc/passwd").value_or(""))) {
    const auto fields = split(line, ':');
    Owner owner;
    if (fields.size() > 3 && fields[0] == "mysql" && parse_integer_into(fields[2], owner.user) &&
        parse_integer_into(fields[3], owner.group)) {
      return owner;
    }
  }
  exit_with(datadir::StartExit::MissingFile, "the image has no user mysql");
}

void become_mysql_user() {
  const Owner mysql = find_mysql_user();
  require(
      ::setgroups(1, &mysql.group) == 0 && ::setgid(mysql.group) == 0 && ::setuid(mysql.user) == 0,
      "switch to the user mysql");
}

}  // namespace skep::agent::db_start
