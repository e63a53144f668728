/* boot.h - identifies this machine's current boot, within which instants can be compared. */
#ifndef BASE_BOOT_H
#define BASE_BOOT_H

#include <stdbool.h>
#include <stdint.h>

/* "UUID time:[NUMBER] OFFSET" takes at most 76. */
enum { BOOT_TEXT_SIZE = 80 };

/* Writes the boot, the time namespace and, unless it is 0, the offset of its clock in nanoseconds
 * (time_namespaces(7)). Instants can be compared only between processes with the same text. The
 * boot is "unknown" if the system does not identify the clock. Returns target. */
char *boot_text(char target[BOOT_TEXT_SIZE]);

/* A compact form of that text. It is all zeros if the boot is unknown. */
enum { BOOT_ID_SIZE = 16 };
struct boot_id {
    uint8_t bytes[BOOT_ID_SIZE];
};

/* Returns false if the system does not identify the boot. */
bool boot_id_read(struct boot_id *ret_id);

#endif
