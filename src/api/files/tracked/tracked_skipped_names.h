/*
 * tracked_skipped_names.h - which names a tracked directory skips. Pure.
 *
 * Whoever can write to one replica can create files on the others. So no name is shared that makes
 * a tool run commands, or that is likely to hold credentials. `--all` admits what runs only when
 * someone starts it. Letter case never counts.
 */
#ifndef ST_TRACKED_NAMES_H
#define ST_TRACKED_NAMES_H

#include "api/internal/front_files.h"

enum st_name_rules { ST_NAMES_OF_PATTERN, ST_NAMES_OF_DIRECTORY, ST_NAMES_OF_WHOLE_DIRECTORY };

/* Why a path below a tracked directory is skipped, as a static text; NULL: it is not. The path of a
 * directory ends with a slash. */
const char *st_name_skip_reason(const char *path, enum st_name_rules rules);
/* Whether that reason, which may be NULL, is ST_SKIP_TYPE or one of its like. */
bool st_skip_is_for_type(const char *reason);
/* Whether the name has one of ST_SHARED_EXTENSIONS. */
bool st_name_is_shared_type(const char *path);

#endif
