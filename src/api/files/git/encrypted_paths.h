/* encrypted_paths.h - see encrypted_paths.c. */
#ifndef ST_ENCRYPTED_PATHS_H
#define ST_ENCRYPTED_PATHS_H

#include "api/files/list/worktree.h"

/* Of `paths`, appends to `out` the files that Git would encrypt. They are relative to `folder`, which may be
 * absolute, and each ends with a NUL. One may come twice. */
int st_git_encrypted_below(strata *s, const char *folder, struct st_str paths, struct st_buf *out);
/* The same for one path below the top. False also if Git fails. */
bool st_git_encrypts(strata *s, const char *path);
/* Whether Git encrypts the file, and nobody on this machine has chosen to share its plain text. */
bool st_plain_text_is_held(strata *s, const char *path);
/* Records that choice, if Git encrypts the file now. */
void st_plain_text_allow(strata *s, const char *path);

#endif
