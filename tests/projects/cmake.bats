#!/usr/bin/env bats
# cmake.bats - a night with CMake and CTest. A build directory holds the full path of its source.

load ../support/helpers
load ../support/run
load project_night

SETUP='cmake -S . -B build -G Ninja'
CHECK='cmake --build build && ctest --test-dir build --output-on-failure'

setup() {
    in_new_project
    echo build/ >.gitignore
    write CMakeLists.txt <<'END'
cmake_minimum_required(VERSION 4.4)
project(shop C)
enable_testing()

file(GLOB sources CONFIGURE_DEPENDS src/*.c)
add_library(shop ${sources})

file(GLOB tests CONFIGURE_DEPENDS tests/*.c)
foreach(test ${tests})
  get_filename_component(name ${test} NAME_WE)
  add_executable(${name} ${test})
  target_link_libraries(${name} shop)
  add_test(NAME ${name} COMMAND ${name})
endforeach()
END
    write src/add.c <<<'int add(int a, int b) { return a + b; }'
    write tests/adds.c <<<'int add(int, int); int main(void) { return add(1, 2) != 3; }'

    begin_project
}

@test "a night with CMake" {
    task "Add doubling" <<'END'
echo 'int twice(int a) { return 2 * a; }' >src/twice.c
echo 'int twice(int); int main(void) { return twice(2) != 4; }' >tests/doubles.c
sh -c "$CHECK"
END
    task "Add negation" <<'END'
echo 'int negate(int a) { return -a; }' >src/negate.c
echo 'int negate(int); int main(void) { return negate(2) != -2; }' >tests/negates.c
END
    task "Break the sum" <<'END'
echo 'int add(int a, int b) { return a - b; }' >src/add.c
END
    all_lands_but_the_break done,done,failed "adds (Failed)"

    fresh_clone_passes
    has "$output" "100% tests passed out of 3"
}
