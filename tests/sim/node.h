// Site: one machine whole: host, engine, Consul, member; and its power.
//
// The engine is tests/fakes' model, one for each machine over one swarm; what runs in its
// containers are the cluster's models, which live in simulated time.

#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "agent/core/event.h"
#include "tests/fakes/fake_docker.h"
#include "tests/sim/environment.h"
#include "tests/sim/files.h"
#include "tests/sim/links.h"
#include "tests/sim/machine.h"
#include "tests/sim/models/consul_model.h"
#include "tests/sim/models/galera_model.h"
#include "tests/sim/models/host_model.h"
#include "tests/sim/quirk.h"

namespace skep::sim {

/// What all machines have in common.
struct Cluster {
  Cluster(Setting& setting, std::size_t servers)
      : consul(setting, links, servers), galera(setting, links), setting_(setting) {}

  /// Parts these from all others; nobody: the links are whole again.
  void part(std::set<NodeId> apart);

  Links links;
  fakes::FakeSwarm swarm;
  ConsulModel consul;
  GaleraModel galera;
  /// What a connection from one machine to an address and port gives.
  std::function<agent::Way(const NodeId& from, const std::string& address, std::uint16_t port)>
      dial;
  /// A node of the swarm turned up or down; every engine of a manager tells so.
  std::function<void()> swarm_turned;
  std::size_t were_up = 0;

 private:
  void part_swarm();

  Setting& setting_;
};

class Site : public Machine {
 public:
  struct Make {
    NodeId node;
    std::string address;
    bool server = true;
    Kind kind = Kind::Vm;
    Spare spare = Spare::Empty;
    const Legacy* legacy = nullptr;
  };

  Site(Setting& setting, Cluster& cluster, const Make& make);
  ~Site() override;

  /// What the agent's event sources hear; given once, by the world.
  void listen(std::function<void(const agent::Event&)> ear) { ear_ = std::move(ear); }
  void hear_of_swarm();
  /// Whom to tell that a fault of the database takes the power.
  void on_power_failure(std::function<void()> told) { power_fails_ = std::move(told); }

  // Faults.
  void shift_clock(Duration by);
  void fill_disk(bool full);
  void slow_disk(bool slow);
  void edit_by_hand();
  /// Somebody does what another one must clear away.
  void meet_mishap();

  /// Somebody moves the member's data folder elsewhere.
  void set_data_aside();
  /// Somebody unpacks a backup of another database where no data are yet.  False: there are.
  bool unpack_another_database();
  /// Whoever owns those has said that they may go.
  void give_up_data();
  /// They are gone, and nobody took them away.
  bool lost_another_database() const;
  /// Somebody ends a member that serves, without its engine.
  void shut_member_down();
  void kill_frozen_member();

  /// The operator removes the host's quirk if `reason` points to it.
  void clear_away(Reason reason);
  /// Something is there still that somebody must clear away.
  bool is_burdened() const { return legacy_ != nullptr && !legacy_->reasons.empty(); }

  void power_on();
  void power_off();
  /// Another machine has its name and address: nothing was ever on it.
  void renew();
  void install(const std::string& version);

  const NodeId& node() const override { return node_; }
  const std::string& address() const { return address_; }
  bool on() const override { return on_; }
  std::uint64_t boots() const override { return boots_; }
  std::string boot_id() const override { return node_.value + "-" + std::to_string(boots_); }
  protocol::HostFacts facts() const override { return host_.facts(); }
  Duration clock_offset() const override { return clock_offset_; }
  bool installed() const override { return installed_; }
  const std::string& agent_version() const override { return agent_version_; }
  bool slow() const override { return slow_; }
  bool engine_hangs(const agent::CallDocker& call) const override {
    return docker_.hangs_at(call.path);
  }
  void hang_engine();
  std::string agent_key() const override { return "key of " + machine_name(); }
  std::string certificate_request() const override { return "request of " + machine_name(); }
  std::string host_key() const { return "ssh-ed25519 " + machine_name(); }
  std::optional<std::string> file(const std::string& path) const override;
  agent::Answer carry_out(const agent::Effect& effect) override;
  void carry_out_half(const agent::Effect& effect) override;
  void follow_log(const std::string& container) override;
  void follow_no_log() override { followed_.clear(); }
  Duration grace_used(const agent::Effect& effect) const override;

  /// What `down` should have taken off and did not, in words; empty: nothing.
  std::string left_of_layers() const;

  bool has_container(const std::string& name) const { return docker_.containers.contains(name); }
  /// The cluster's own.
  bool in_swarm() const { return docker_.swarm_state == "active" && !docker_.is_elsewhere(); }
  /// Swarms of somebody else that were ended without him.
  int others_ended() const { return docker_.others_ended; }
  /// Its engine is there, and none of its halves hangs.
  bool engine_answers() const {
    return on_ && docker_.engine_runs() && !docker_.hangs && !docker_.swarm_hangs;
  }
  /// Its engine would say that it is a manager.
  bool manages() const {
    return engine_answers() && docker_.is_manager() && !docker_.is_elsewhere();
  }
  /// How often its member was begun, and by which image and settings the last time.
  struct Begun {
    std::uint64_t times = 0;
    std::string by;
  };
  const Begun& begun() const { return begun_; }
  /// When its engine last ran, and it last was in the swarm; now, where it does or is.
  Tick last_ran_engine() const;
  Tick last_in_swarm() const;
  agent::Way hears(std::uint16_t port) const;
  HostModel& host() { return host_; }
  const HostModel& host() const { return host_; }

 private:
  class Programs;

  bool holds_another_ = false;  // database than the cluster's

  std::string machine_name() const { return node_.value + "/" + std::to_string(machine_); }
  agent::Answer carry_out_here(const agent::Effect& effect);
  agent::Answer call_docker(const agent::CallDocker& call);
  agent::Answer run_sql(const agent::RunSql& sql);
  agent::Answer run_tool(const agent::RunTool& tool);
  agent::Answer change_unit(const agent::ChangeUnit& change);
  void follow_engine();
  agent::Answer kill_engine();
  void member_begins(const std::string& container);
  void cut_start_of(const std::string& container);
  void member_ended(int code);
  void may_stumble();
  void tell_turns();
  void tell_swarm();
  bool follows(const std::string& container) const;
  void print(const std::string& container, const std::string& line);
  void pass_time();

  Setting& setting_;
  Cluster& cluster_;
  NodeId node_;
  std::string address_;
  bool on_ = false;
  bool installed_ = false;
  std::string agent_version_;
  bool full_ = false;
  bool slow_ = false;
  Duration clock_offset_{0};
  std::uint64_t boots_ = 0;
  int machine_ = 1;  // the how manieth
  int asides_ = 0;
  const Legacy* legacy_ = nullptr;
  HostModel host_;
  fakes::FakeDocker docker_;
  std::unique_ptr<Programs> programs_;
  Tick docker_time_{};
  Tick engine_ran_{};
  Tick was_in_swarm_{};
  Begun begun_;
  Tick member_began_{};
  Tick wiped_until_{};                           // by a goal that is on its way
  std::map<std::string, std::string> turns_;     // container -> what its source last told
  std::map<std::string, std::string> followed_;  // container -> when that run of it began
  std::function<void(const agent::Event&)> ear_;
  std::function<void()> power_fails_;
};

}  // namespace skep::sim
