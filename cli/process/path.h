/* path.h - notices that an open file has been removed or replaced. */
#ifndef PROCESS_PATH_H
#define PROCESS_PATH_H

#include <stdbool.h>

/* True if path still names the file that is open as fd. Also true if that cannot be checked, since
 * an error such as an unreadable directory may be temporary. */
bool path_names_file(const char *path, int fd);

#endif
