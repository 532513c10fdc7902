// Connects a target to libFuzzer.
//
//   fuzzer                          lists the targets
//   fuzzer --TARGET DIRECTORY ...   adds the seeds to the corpus in DIRECTORY, and fuzzes
//   fuzzer --TARGET FILE            repeats one input

#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iostream>

#include "tests/fuzz/targets/targets.h"

namespace {
skep::fuzz::Target target;
}

extern "C" int LLVMFuzzerInitialize(const int* count, char*** arguments) {
  for (const auto& [name, make] : skep::fuzz::kTargets) {
    if (*count > 2 && (*arguments)[1] == "--" + name) target = make();
  }
  if (!target.run) {
    for (const auto& [name, make] : skep::fuzz::kTargets) std::cout << name << '\n';
    std::exit(*count == 1 ? EXIT_SUCCESS : EXIT_FAILURE);
  }
  if (const std::filesystem::path corpus = (*arguments)[2]; is_directory(corpus)) {
    for (std::size_t i = 0; i < target.seeds.size(); ++i)
      std::ofstream(corpus / ("seed-" + std::to_string(i))) << target.seeds[i];
  }
  return 0;
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  target.run({reinterpret_cast<const char*>(data), size});
  return 0;
}
