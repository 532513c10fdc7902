// Docker's version and repository, optional packages, kernel modules, and their removal.

#include "agent/effects/results.h"
#include "agent/reconcilers/host/packages/kernel.h"
#include "agent/reconcilers/host/packages/software.h"
#include "common/reasons/host.h"
#include "common/strings.h"
#include "tests/support/host_fixture.h"
#include "tests/support/pass_outcome.h"

namespace skep::agent::packages {
namespace package_sources_test {

using support::FailsWith;
using support::WaitsWith;
using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

class PackageSourcesTest : public support::HostFixture {
 protected:
  PackageSourcesTest() {
    use("rocky", "9.4");
    context.assigned = true;
    host->packages.install("util-linux");
  }
  void use(const std::string& id, const std::string& version) {
    context.host.os_id = id;
    context.host.os_version = version;
    host->packages.rpm = detect_backend(context.host) != Backend::Apt;
  }
  std::string prepare() { return support::outcome_of(run<PackagesReconciler>()); }
  std::string maintain() { return support::outcome_of(run<SoftwareReconciler>()); }
  void join_cluster() {
    ASSERT_EQ(prepare(), "");
    host->files.put(std::string(kConsulDataPath) + "/node-id", "1");
  }
  std::string purge() {
    context.spec.down = context.spec.purge = true;
    return maintain();
  }
  bool has(const std::string& name) const { return host->packages.states.contains(name); }

  protocol::PackagesSpec& spec = context.spec.packages;
};

TEST_F(PackageSourcesTest, InstallsTheVersionPinnedForItsSystem) {
  spec.engine_versions = {{"", "20"}};
  spec.pinned_versions = {{"debian13", "26.1.5"}, {"el9", "20.10.23"}};
  EXPECT_EQ(prepare(), "");
  EXPECT_EQ(host->packages.docker_version, "20.10.23");
}

TEST_F(PackageSourcesTest, ClassicSwarmGetsTheLastEngineWithAClusterStore) {
  context.spec.consul.store.enabled = true;
  spec.pinned_versions = {{"el9", "27.5.1"}};
  host->packages.docker_versions = {"23.0.0", "27.5.1"};
  EXPECT_THAT(prepare(), HasSubstr("the oldest available version is 23.0.0"));
  host->packages.docker_versions = {"20.10.23", "27.5.1"};
  EXPECT_EQ(prepare(), "");
  EXPECT_EQ(host->packages.docker_version, "20.10.23");
}

TEST_F(PackageSourcesTest, ClassicSwarmRefusesAnInstalledNewerEngine) {
  host->packages.docker_versions = {"20.10.24", "27.5.1"};
  ASSERT_EQ(prepare(), "");
  context.spec.consul.store.enabled = true;
  EXPECT_THAT(prepare(), HasSubstr("Docker 27.5.1 is too new"));
}

TEST_F(PackageSourcesTest, ClassicSwarmRefusesTheBuildOfDebian12) {
  context.spec.consul.store.enabled = true;
  use("debian", "12");
  EXPECT_THAT(prepare(), HasSubstr("built without key-value stores"));
  EXPECT_FALSE(has("docker.io"));
  use("debian", "11");
  EXPECT_EQ(prepare(), "");
}

TEST_F(PackageSourcesTest, APinDoesNotChangeAnInstalledDocker) {
  ASSERT_EQ(prepare(), "");
  spec.pinned_versions = {{"el9", "20.10.23"}};
  EXPECT_EQ(prepare() + maintain(), "");
  EXPECT_EQ(host->packages.docker_version, "20.10.24");
}

TEST_F(PackageSourcesTest, ListsTheAlternativesToAVersionThatIsGone) {
  spec.pinned_versions = {{"el9", "20.10.2"}};
  EXPECT_THAT(prepare(), FailsWith(Reason::EngineVersionUnavailable, "20.10.24, 20.10.23"));
  spec.engine_versions = {{"", "20.10.24"}};
  EXPECT_EQ(prepare(), "");
}

TEST_F(PackageSourcesTest, DownloadsAnotherVersionBeforeTheDisruptiveChange) {
  join_cluster();
  spec.engine_versions = {{"", "20.10.23"}};
  const SoftwareReconciler software(context);
  Runner runner(software);
  while (runner.next() && !runner.is_disruptive()) runner.on_result(host->execute(*runner.next()));
  EXPECT_THAT(runner.changes(), ElementsAre("download Docker 20.10.23"));
  EXPECT_EQ(host->packages.docker_version, "20.10.24");
  EXPECT_EQ(maintain(), "");
  EXPECT_EQ(host->packages.docker_version, "20.10.23");
}

TEST_F(PackageSourcesTest, AJoinedNodeIsPreparedWithoutAMirror) {
  join_cluster();
  spec = {.update = true, .extra = {"htop"}, .engine_versions = {{"", "20.10.23"}}};
  host->packages.repository_down = true;
  EXPECT_EQ(prepare(), "");
  EXPECT_THAT(maintain(), FailsWith(Reason::PackageMirrorUnreachable));
  context.assigned = false;
  EXPECT_EQ(maintain(), "");
}

TEST_F(PackageSourcesTest, UpdatesTheSystemOnceAndFirst) {
  spec.update = true;
  EXPECT_EQ(prepare(), "");
  EXPECT_EQ(prepare(), "");
  EXPECT_THAT(host->changes().front(), HasSubstr("dnf upgrade"));
  EXPECT_EQ(host->packages.upgrades, 1);
}

TEST_F(PackageSourcesTest, AcceptsAnExtraPackageThatAnotherProvides) {
  host->packages.install("vim-enhanced");
  spec.extra = {"vim"};
  EXPECT_EQ(prepare(), "");
  EXPECT_FALSE(has("vim"));
}

TEST_F(PackageSourcesTest, ContinuesAfterEachObstacle) {
  host->files.put("/run/cloud-init/status.json", "{}");
  host->packages.install("runc");
  EXPECT_THAT(prepare(), WaitsWith(Reason::AwaitingCloudInit));
  host->files.put("/run/cloud-init/result.json", "{}");
  EXPECT_THAT(prepare(), FailsWith(Reason::PackageConflict, "dnf remove -y runc"));
  EXPECT_THAT(host->changes(), IsEmpty());
  host->packages.states.erase("runc");
  host->packages.install_error = "RPMDB already locked by 412\n";
  EXPECT_THAT(prepare(), WaitsWith(Reason::PackageManagerLocked, "412"));
  host->packages.install("htop");  // By the holder of the lock.
  host->packages.install_error = "Error: GPG check FAILED\n";
  EXPECT_THAT(prepare(), FailsWith(Reason::PackageSignatureInvalid));
  host->packages.install_error = "";
  EXPECT_EQ(prepare(), "");
  EXPECT_THAT(*host->files.text(kInstallRecordPath),
              AllOf(HasSubstr("iptables-nft\n"), Not(HasSubstr("htop"))));
}

TEST_F(PackageSourcesTest, PassesTheProxyOnlyInTheEnvironment) {
  const std::string url = "http://me:hunter2@proxy:3128";
  context.spec.http_proxy.url = Secret(url);
  host->more_tools = [&](const RunTool& tool) -> std::optional<EffectResult> {
    if (tool.argv[0] != "dnf") return std::nullopt;
    EXPECT_EQ(tool.environment.at("https_proxy"), url);
    EXPECT_THAT(join(tool.argv, " "), Not(HasSubstr("hunter2")));
    return std::nullopt;
  };
  host->packages.install_error = "Curl error (5): Unsupported proxy " + url;
  EXPECT_THAT(prepare(), FailsWith(Reason::PackageMirrorUnreachable, "http://proxy:3128"));
}

TEST_F(PackageSourcesTest, Debian13GetsTheClientAndIgnoresTheDefaultForEl) {
  use("debian", "13");
  spec.default_el_repository = "http://mirror";
  EXPECT_EQ(prepare(), "");
  EXPECT_TRUE(has("docker.io") && has("docker-cli"));
}

TEST_F(PackageSourcesTest, UbuntuGetsDockerCeFromAMirrorAndKeepsIt) {
  use("ubuntu", "24.04");
  context.host.os_codename = "noble";
  spec.engine_repository = "http://mirror";
  ASSERT_EQ(prepare(), "");
  EXPECT_THAT(*host->files.text(repository_path(Backend::Apt)),
              HasSubstr("skep-docker.asc] http://mirror/linux/ubuntu noble stable\n"));
  EXPECT_EQ(host->files.text(kAptKeyPath), "key from http://mirror/linux/ubuntu/gpg");
  spec.engine_repository = "";
  EXPECT_EQ(prepare(), "");
  EXPECT_TRUE(has("docker-ce") && !has("docker.io"));
}

TEST_F(PackageSourcesTest, DebianDropsAMirrorThatWasNeverUsed) {
  use("debian", "12");
  spec.engine_repository = "http://wrong";
  host->packages.repository_down = true;
  ASSERT_THAT(prepare(), FailsWith(Reason::PackageMirrorUnreachable));
  spec.engine_repository = "";
  host->packages.repository_down = false;
  EXPECT_EQ(prepare(), "");
  EXPECT_FALSE(host->files.text(repository_path(Backend::Apt)));
}

TEST_F(PackageSourcesTest, El10GetsModulesForTheRunningAndTheNextKernel) {
  use("rocky", "10.0");
  context.host.kernel = "6.12.0-55.9.el10.x86_64";
  const Facts facts{.packages = parse_rpm("kernel-core|6.12.0-55.el10|x86_64\n"
                                          "kernel-core|6.12.0-55.9.el10|x86_64\n"
                                          "kernel-core|6.12.0-124.el10|x86_64\n")};
  EXPECT_THAT(module_packages(facts, make_desired(context)),
              ElementsAre("kernel-modules-extra-6.12.0-124.el10.x86_64",
                          "kernel-modules-extra-6.12.0-55.9.el10.x86_64"));
}

TEST_F(PackageSourcesTest, PurgeRestoresTheConfigurationOfCentOs7) {
  use("centos", "7");
  const std::string path = "/etc/yum.repos.d/CentOS-Base.repo";
  const std::string base =
      "[base]\nmirrorlist=http://mirrorlist.centos.org/?release=$releasever&repo=os\n"
      "#baseurl=http://mirror.centos.org/centos/$releasever/os/$basearch/\n\n"
      "[updates]\nbaseurl=http://own.example.com/\n#baseurl=http://mirror.centos.org/updates/\n";
  const std::string config = "[main]\nexclude=kernel* containerd.io\n";
  host->files.put(path, base);
  host->files.put("/etc/yum.conf", config);
  ASSERT_EQ(prepare(), "");
  EXPECT_THAT(*host->files.text(path),
              AllOf(HasSubstr("\nbaseurl=https://vault.centos.org/centos/$releasever/os/"),
                    Not(HasSubstr("\nmirrorlist")), Not(HasSubstr("vault.centos.org/updates"))));
  EXPECT_TRUE(has("gpg-pubkey-621e9f35-58adea78"));

  ASSERT_EQ(purge(), "");
  EXPECT_EQ(host->files.text(path), base);
  EXPECT_EQ(host->files.text("/etc/yum.conf"), config);
  EXPECT_FALSE(has("gpg-pubkey-621e9f35-58adea78"));
  EXPECT_FALSE(host->files.text(repository_path(Backend::Yum)));
  EXPECT_FALSE(host->files.text(kModulesPath));
}

TEST_F(PackageSourcesTest, ConvergesOnElAfterAnyPowerCut) {
  spec.update = true;
  const auto use_rpm = [](fakes::FakeHost& bare) {
    bare.packages.rpm = true;
    bare.packages.install("util-linux");
  };
  EXPECT_GT(support::check_power_cuts<PackagesReconciler>(context, use_rpm), 20);
}

}  // namespace package_sources_test

}  // namespace skep::agent::packages
