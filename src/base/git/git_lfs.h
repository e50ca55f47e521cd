/* git_lfs.h - recognises the pointer that Git LFS commits in place of a file. */
#ifndef ST_GIT_LFS_H
#define ST_GIT_LFS_H

#include "base/util/text_scan.h"

static inline bool st_git_is_lfs_pointer(struct st_str text)
{
    return st_text_starts(text, "version https://git-lfs.github.com/spec/");
}

#endif
