/* file_flush.h - makes files that other programs have written survive a power cut. */
#ifndef ST_FILE_FLUSH_H
#define ST_FILE_FLUSH_H

#include "base/pure/buffer.h"

/* From this many files on, one call flushes their whole file system. That also waits for the data of other
 * programs, so it is slower for a few files. */
#define ST_FLUSH_TOGETHER_MIN 32

/* `paths` has absolute paths, each with a NUL. Flushes each file and its name, or the absence of that name.
 * False: a flush has failed. Some file systems cannot flush, so a caller that has no better way ignores that. */
[[nodiscard]] bool st_paths_flush(struct st_str paths);

#endif
