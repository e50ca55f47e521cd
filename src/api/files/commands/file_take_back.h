/* file_take_back.h - see file_take_back.c. */
#ifndef ST_FILE_TAKE_BACK_H
#define ST_FILE_TAKE_BACK_H

#include "api/internal/taking_back.h"

bool st_take_back_selects(const struct st_take_back *request, const struct st_git_users *users,
                          const struct st_change_origin *origin);
/* Under the lock of the worktree: records the file without the selected changes. The next update writes it. */
[[nodiscard]] int st_file_take_back(strata *s, const struct st_take_back *request,
                                    const struct st_git_users *users, const char *path);

#endif
