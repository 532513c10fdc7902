// The names that identify the agent's reconcilers in reports, in the order in which they run.

#pragma once

namespace skep::protocol::reconciler {

inline constexpr const char* kIdentity = "identity";
inline constexpr const char* kUsers = "users";
inline constexpr const char* kTime = "time";
inline constexpr const char* kPackages = "packages";
inline constexpr const char* kWipe = "wipe";
inline constexpr const char* kPartition = "partition";
inline constexpr const char* kEncryption = "encryption";
inline constexpr const char* kLvm = "lvm";
inline constexpr const char* kFilesystem = "filesystem";
inline constexpr const char* kMount = "mount";
inline constexpr const char* kDriver = "driver";
inline constexpr const char* kGrowth = "growth";
inline constexpr const char* kResolv = "resolv";
inline constexpr const char* kFirewall = "firewall";
inline constexpr const char* kCertificates = "certificates";
inline constexpr const char* kEngine = "engine";
inline constexpr const char* kImages = "images";
inline constexpr const char* kBackup = "backup";
inline constexpr const char* kRestore = "restore";
inline constexpr const char* kPosition = "position";
inline constexpr const char* kConnectivity = "connectivity";
inline constexpr const char* kConsul = "consul";
inline constexpr const char* kSwarm = "swarm";
inline constexpr const char* kNetwork = "network";
inline constexpr const char* kForwarding = "forwarding";
inline constexpr const char* kGalera = "galera";
inline constexpr const char* kProxy = "proxy";
inline constexpr const char* kManagerImage = "manager-image";
inline constexpr const char* kManager = "manager";
inline constexpr const char* kSoftware = "software";
inline constexpr const char* kSettings = "settings";
inline constexpr const char* kErasure = "erasure";  // Only in the teardown of `skep rebuild`.

}  // namespace skep::protocol::reconciler
