// A workload whose clients transfer money between accounts through all nodes of a cluster.
//
//   bank SECONDS CLIENTS SEED PASSWORD_FILE ACKNOWLEDGED CA_FILE PORT HOST...
//
// Appends the ID of every acknowledged commit to the file ACKNOWLEDGED. A commit whose reply is
// lost may or may not exist, and is not listed. Uses the tables bank.account(id, amount) and
// bank.move(id), and prints "N acknowledged, M refused". Each client pauses for BANK_PAUSE_MS after
// a transfer, if the environment has that variable.

#include <mysql.h>

#include <atomic>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <memory>
#include <mutex>
#include <random>
#include <string>
#include <thread>
#include <vector>

namespace {

constexpr int kAccounts = 64;
constexpr unsigned kTimeoutSeconds = 8;  // A member that lost power never responds.

struct Close {
  void operator()(MYSQL* mysql) const { mysql_close(mysql); }
};
using Connection = std::unique_ptr<MYSQL, Close>;

struct Bank {
  std::vector<std::string> hosts;
  unsigned port = 0;
  std::string password;
  std::string ca_file;
  std::chrono::steady_clock::time_point deadline;
  std::chrono::milliseconds pause{0};
  std::mutex mutex;
  std::ofstream acknowledged;
  std::atomic<int> commits{0};
  std::atomic<int> refused{0};

  bool is_running() const { return std::chrono::steady_clock::now() < deadline; }
  void record_commit(const std::string& id) {
    const std::lock_guard lock(mutex);
    acknowledged << id << '\n' << std::flush;
    ++commits;
  }
};

Connection connect_to(const Bank& bank, const std::string& host) {
  Connection connection(mysql_init(nullptr));
  mysql_options(connection.get(), MYSQL_OPT_CONNECT_TIMEOUT, &kTimeoutSeconds);
  mysql_options(connection.get(), MYSQL_OPT_READ_TIMEOUT, &kTimeoutSeconds);
  mysql_options(connection.get(), MYSQL_OPT_WRITE_TIMEOUT, &kTimeoutSeconds);
  const my_bool verify = 1;
  mysql_options(connection.get(), MYSQL_OPT_SSL_CA, bank.ca_file.c_str());
  mysql_options(connection.get(), MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &verify);
  const bool connected =
      mysql_real_connect(connection.get(), host.c_str(), "bank", bank.password.c_str(), "bank",
                         bank.port, nullptr, 0) != nullptr;
  return connected ? std::move(connection) : nullptr;
}

bool execute(MYSQL* connection, const std::string& statement) {
  return mysql_real_query(connection, statement.data(), statement.size()) == 0;
}

bool transfer(MYSQL* connection, const std::string& id, int from, int to, int amount) {
  const std::string amount_text = std::to_string(amount);
  return execute(connection, "START TRANSACTION") &&
         execute(connection, "UPDATE account SET amount = amount - " + amount_text +
                                 " WHERE id = " + std::to_string(from)) &&
         execute(connection, "UPDATE account SET amount = amount + " + amount_text +
                                 " WHERE id = " + std::to_string(to)) &&
         execute(connection, "INSERT INTO move VALUES ('" + id + "')") &&
         execute(connection, "COMMIT");
}

void run_client(Bank& bank, int number, unsigned seed) {
  std::mt19937 random(seed);
  const auto below = [&random](std::size_t bound) { return static_cast<int>(random() % bound); };
  Connection connection;
  for (int n = 0; bank.is_running(); ++n) {
    if (!connection)
      connection = connect_to(bank, bank.hosts[static_cast<std::size_t>(below(bank.hosts.size()))]);
    if (!connection) {
      std::this_thread::sleep_for(std::chrono::milliseconds(200));
      continue;
    }
    const std::string id = std::to_string(seed) + "-" + std::to_string(n);
    const int from = below(kAccounts);
    const int to = (from + 1 + below(kAccounts - 1)) % kAccounts;
    if (transfer(connection.get(), id, from, to, 1 + below(100))) {
      bank.record_commit(id);
    } else {
      ++bank.refused;
      connection.reset();  // Closing the connection rolls the transaction back.
    }
    std::this_thread::sleep_for(bank.pause);
    // Switch members from time to time, even without a failure.
    if (n % 50 == number) connection.reset();
  }
}

}  // namespace

int main(int argc, char** argv) {
  if (argc < 9) {
    std::fputs("usage: bank SECONDS CLIENTS SEED PASSWORD_FILE ACKNOWLEDGED CA_FILE PORT HOST...\n",
               stderr);
    return 2;
  }
  Bank bank;
  bank.deadline = std::chrono::steady_clock::now() + std::chrono::seconds(std::stoi(argv[1]));
  if (const char* pause = std::getenv("BANK_PAUSE_MS"))
    bank.pause = std::chrono::milliseconds(std::stoi(pause));
  std::ifstream(argv[4]) >> bank.password;
  bank.acknowledged.open(argv[5], std::ios::app);
  bank.ca_file = argv[6];
  bank.port = static_cast<unsigned>(std::stoul(argv[7]));
  for (int i = 8; i < argc; ++i) bank.hosts.emplace_back(argv[i]);
  mysql_library_init(0, nullptr, nullptr);
  std::vector<std::jthread> clients;
  for (int i = 0; i < std::stoi(argv[2]); ++i) {
    clients.emplace_back(
        [&bank, i,
         seed = static_cast<unsigned>(std::stoul(argv[3])) * 100 + static_cast<unsigned>(i)] {
          mysql_thread_init();
          run_client(bank, i, seed);
          mysql_thread_end();
        });
  }
  clients.clear();
  std::printf("%d acknowledged, %d refused\n", bank.commits.load(), bank.refused.load());
}
