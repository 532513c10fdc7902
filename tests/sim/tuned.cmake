# The preset `tuned`: a release of the simulation alone, by g++, for the processor that builds it.
set(tuned_flags
  -march=native -fno-pie -fno-tree-vectorize
  -ffp-contract=off                  # rounds as every other build does: the same histories
  -fno-reorder-blocks-and-partition  # lay_out does that, and has counted
  # A history is mostly calls of small functions of strings, variants and maps.
  -flto=auto -fdevirtualize-at-ltrans -fipa-cp-clone
  --param=max-inline-insns-single=300 --param=max-inline-insns-auto=50 --param=early-inlining-insns=30
  --param=inline-unit-growth=200 --param=large-function-growth=400 --param=large-stack-frame=2000
  -w)                                # the preset `tests` warns of the same sources
list(JOIN tuned_flags " " CMAKE_CXX_FLAGS)
set(CMAKE_EXE_LINKER_FLAGS -no-pie)
