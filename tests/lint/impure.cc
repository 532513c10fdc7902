// Uses every symbol that deny.txt forbids, to test the purity check. This code is never run.

#include <dirent.h>
#include <fcntl.h>
#include <netdb.h>
#include <poll.h>
#include <pthread.h>
#include <spawn.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/select.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <chrono>
#include <condition_variable>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <random>
#include <thread>

namespace {

template <typename... Any>
void use(const Any&... /*unused*/) {}

void use_clocks() {
  timespec wait{};
  timeval old{};
  tm broken{};
  const time_t now = ::time(nullptr);
  use(std::chrono::system_clock::now(), std::chrono::steady_clock::now(), ::clock(), now);
  use(::clock_gettime(CLOCK_MONOTONIC, &wait), ::timespec_get(&wait, TIME_UTC));
  use(::clock_nanosleep(CLOCK_MONOTONIC, 0, &wait, nullptr), ::gettimeofday(&old, nullptr));
  use(::localtime_r(&now, &broken), ::mktime(&broken));
}

void use_files(const char* path) {
  char byte = 0;
  struct stat info {};
  std::filebuf buffer;
  std::fstream stream(path);
  const int file = ::open(path, O_RDONLY);
  use(std::filesystem::exists(path), ::openat(file, path, O_RDONLY), ::creat(path, 0600));
  use(::fopen(path, "r"), ::fdopen(file, "r"), ::opendir(path), ::stat(path, &info));
  use(::access(path, R_OK), ::read(file, &byte, 1), ::write(file, &byte, 1), ::unlink(path));
  use(::rename(path, path), ::mkdir(path, 0700), ::ioctl(file, 0));
  use(::mmap(nullptr, 1, PROT_READ, MAP_PRIVATE, file, 0));
  std::cin >> byte;
  std::cout << byte;
  std::cerr << byte;
  std::clog << byte;
  use(std::puts(path), std::fputs(path, stdout));
}

void use_network(const char* name) {
  char byte = 0;
  int pair[2];
  addrinfo* found = nullptr;
  sockaddr address{};
  pollfd item{};
  const int fd = ::socket(AF_INET, SOCK_STREAM, 0);
  use(::socketpair(AF_UNIX, SOCK_STREAM, 0, pair), ::connect(fd, &address, sizeof address));
  use(::bind(fd, &address, sizeof address), ::accept(fd, nullptr, nullptr));
  use(::getaddrinfo(name, nullptr, nullptr, &found), ::send(fd, &byte, 1, 0));
  use(::recv(fd, &byte, 1, 0), ::poll(&item, 1, 0), ::epoll_create1(0), ::sleep(1));
  use(::select(0, nullptr, nullptr, nullptr, nullptr));
  timespec wait{};
  use(::nanosleep(&wait, nullptr));
}

void* body(void* argument) {
  return argument;
}

void use_threads_and_processes(const char* program) {
  pthread_t other{};
  pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
  pid_t child = 0;
  char* argv[] = {nullptr};
  std::condition_variable waits;
  waits.notify_one();
  std::thread([] {}).join();
  std::this_thread::sleep_for(std::chrono::seconds(1));
  use(::pthread_create(&other, nullptr, body, nullptr), ::pthread_mutex_lock(&lock), ::fork());
  use(::execve(program, argv, argv), ::system(program), ::popen(program, "r"));
  use(::posix_spawn(&child, program, nullptr, nullptr, argv, argv), ::kill(child, SIGTERM));
  use(::sigaction(SIGTERM, nullptr, nullptr), ::syscall(SYS_gettid));
}

void use_randomness() {
  std::random_device device;
  char byte = 0;
  use(device(), ::getrandom(&byte, 1, 0), ::getentropy(&byte, 1), ::random(), ::rand());
}

void use_environment() {
  utsname names{};
  char name[1];
  use(::getenv("HOME"), std::fputs(environ[0], stderr), ::getpid(), ::getuid(),
      ::gethostname(name, sizeof name));
  use(::uname(&names), ::sysconf(_SC_PAGESIZE));
}

}  // namespace

void everything_denied(const char* text);
void everything_denied(const char* text) {
  use_clocks();
  use_files(text);
  use_network(text);
  use_threads_and_processes(text);
  use_randomness();
  use_environment();
}
