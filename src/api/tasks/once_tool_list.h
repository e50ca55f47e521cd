/*
 * once_tool_list.h - the file in which a hook looks up whether a tool may have a rule.
 *
 * A hook runs before every tool call, and opening the index would nearly double its work. So the file
 * <state>/once-tools repeats the plain names, one on a line. Without rules there is no such file.
 *
 * A list that is missing, empty or old would let calls pass. So <state>/once-tools.seal says which list
 * was last found to agree with the rules: "SIZE CHECKSUM INODE CTIME". Putting an old list back changes
 * its ctime, also if its old seal comes with it. Without a seal that fits, only the rules can tell.
 */
#ifndef ST_LIB_TASKS_ONCE_TOOL_LIST_H
#define ST_LIB_TASKS_ONCE_TOOL_LIST_H

#include "api/handle/handle.h"

struct st_once_listing {
    bool is_sealed; /* so `may_fit` can be trusted */
    bool may_fit;   /* a name fits, or the seal shows that names are lost */
};
struct st_once_listing st_once_list_look(const char *state_dir, const char *tool);

/* Whether the list has exactly these names. */
bool st_once_list_has(const strata *s, struct st_str names);
/* Makes it so, and seals the list. *changed: a file was written. */
[[nodiscard]] int st_once_list_store(strata *s, struct st_str names, bool *changed);
/* Before a change of the rules, so that a kill cannot leave an old list with a seal that fits. */
void st_once_list_unseal(const strata *s);

/* Whether a name of the list, which may have a `*`, fits a tool's plain name. */
bool st_once_name_fits(const char *pattern, const char *plain_name);

/* once_tool_rules.c: whether the list agrees with the rules. */
int st_once_list_check(strata *s, bool *agrees);

#endif
