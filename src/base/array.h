/* array.h - the length of an array. */
#ifndef BASE_ARRAY_H
#define BASE_ARRAY_H

#include <stddef.h>

/* The number of elements, as a size_t. If the argument is a pointer, -Wall warns. */
#define ARRAY_SIZE(array) (sizeof(array) / sizeof((array)[0]))

#endif
