/* import_paths.h - finds the files that a CLAUDE.md imports, as `@docs/style.md` does. */
#ifndef ST_IMPORT_PATHS_H
#define ST_IMPORT_PATHS_H

#include "base/util/text_scan.h"

/* Appends each path, with a NUL, and without escapes, `#fragment` and final punctuation. Code imports nothing. */
void st_md_import_paths(struct st_str text, struct st_buf *out);

#endif
