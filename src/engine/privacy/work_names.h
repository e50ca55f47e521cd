/* work_names.h - what the path of a file says about it as a part of a task's work. Pure. */
#ifndef ST_WORK_NAMES_H
#define ST_WORK_NAMES_H

#include "base/pure/buffer.h"

/* Folders that only tools fill, with spaces between them. */
#define ST_CACHE_FOLDERS                                                                           \
    "node_modules site-packages __pycache__ .*cache .venv venv .tox .terraform _deps .build "      \
    "target"

/* Whether it is a cache, a dependency or an object file. A folder ends with a slash. */
bool st_path_is_of_tool(const char *path);
/* Whether it is in a folder that builds or tools usually write. */
bool st_path_is_output(const char *path);
bool st_path_is_source(const char *path);
bool st_path_is_build_file(const char *path);
/* Whether it is a build file or a manifest, even if it has the extension of data. */
bool st_path_steers_build(const char *path);
bool st_path_is_temporary(const char *path);
bool st_path_is_test(const char *path);
/* Stricter than for a shared file, since projects have pages and data named after passwords and tokens. */
bool st_path_is_credential_file(const char *path);
/* For a line of a private file: whether it sets a password or a key, however weak. A default or a placeholder is none. */
bool st_line_is_private(const char *path, struct st_str line);
/* For a file that no one has committed: whether its name or its lines show passwords that the screen may not find. */
bool st_file_has_credentials(const char *path, struct st_str text);
/* Whether a symbolic link at this path of a repository points out of it. */
bool st_link_leads_out(const char *path, struct st_str destination);

#endif
