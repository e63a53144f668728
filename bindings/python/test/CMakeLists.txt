# Each file runs on the build for Linux, or on the portable build if its name begins with test_portable_. A file with the
# following mark runs on both, and release/ runs the rest on the portable build too.
set(both_builds "^# Run this file on the portable build too")

set(test_seconds 60)
file(GLOB files CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} test_*.py)
foreach(file ${files})
    # Sanitizers slow Python down, so only the races and the portable build's own cases have them.
    set(build ${PROJECT_SOURCE_DIR}/build/release)
    if(file MATCHES "races|^test_portable_")
        set(build ${PROJECT_BINARY_DIR})
    endif()

    if(file MATCHES "^test_portable_")
        new_package_test(${file} ${build} ${file} portable)
    else()
        new_package_test(${file} ${build} ${file})
    endif()
    file(STRINGS ${file} mark REGEX ${both_builds})
    if(mark)
        new_package_test(${file}@portable ${build} ${file} portable)
    endif()
endforeach()

add_subdirectory(release)
