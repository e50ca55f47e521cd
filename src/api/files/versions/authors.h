/* authors.h - names the Git user of a worktree that has not saved a file yet. */
#ifndef ST_AUTHORS_H
#define ST_AUTHORS_H

#include "api/files/list/worktree.h"
#include "api/internal/file_history.h"
#include "engine/entries/conflicts.h"
#include "engine/eventual/checkpoint.h"
#include "engine/eventual/save_header.h"
#include "engine/eventual/tracked_text_presence.h"

struct st_change_origin st_change_origin_at(strata *s, struct st_str agent, uint64_t replica,
                                            uint64_t time_ms);

/* A longer name is cut. Bytes. */
#define ST_GIT_USER_SIZE_MAX 64

struct st_git_user {
    struct st_change_origin since;       /* its agent is the worktree's name */
    char name[ST_GIT_USER_SIZE_MAX + 1]; /* "": Git has none any more */
};

#define ST_AUTHORS_ENTITY ST_FILE_DATA_PREFIX "authors"

/* The last user up to the change. The first one also stands for the changes from before any was named. */
const struct st_git_user *st_git_users_find(const struct st_git_users *users,
                                            const struct st_change_origin *origin, bool by_id);

#endif
