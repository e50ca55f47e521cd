/* task_import_check.c - refuses bad items and cycles, before an import writes anything. */
#include "api/imports/task_import.h"
#include "engine/core/stored_phrases.h"

#include <stdio.h>

int st_import_check_item(strata *s, const strata_task_item *t)
{
    int code = st_lib_name(s, "key", t->key);
    if (code == STRATA_OK && (t->title == NULL || t->title[0] == '\0'))
        code = st_lib_fail(s, ST_INVALID, "%s has no title", t->key);
    if (code == STRATA_OK)
        code = st_lib_value(s, "title", st_str_of(t->title));
    if (code == STRATA_OK && t->state != NULL)
        code = st_lib_name(s, "state", t->state);
    if (code == STRATA_OK && t->agent != NULL)
        code = st_lib_name(s, "agent", t->agent);
    if (code == STRATA_OK && t->channel != NULL)
        code = st_lib_name(s, "channel", t->channel);
    if (code == STRATA_OK && t->data != NULL)
        code = st_lib_value(s, "data", (struct st_str){t->data, t->data_size});
    if (code == STRATA_OK && t->imported != NULL)
        code = st_lib_value(s, "rest", (struct st_str){t->imported, t->imported_size});
    for (size_t i = 0; i < t->link_count && code == STRATA_OK; i++) {
        code = st_lib_name(s, "kind of link", t->links[i].kind);
        if (code == STRATA_OK && strcmp(t->links[i].kind, ST_LINK_PLANNED) == 0)
            code = st_lib_value(s, "reason", st_str_of(t->links[i].key));
        if (code == STRATA_OK && strcmp(t->links[i].kind, ST_LINK_UNCLEAR) == 0)
            code = st_lib_name(s, "dependency", t->links[i].key);
        if (code == STRATA_OK && strcmp(t->links[i].key, t->key) == 0 &&
            strcmp(t->links[i].kind, "depends") == 0)
            code = st_lib_fail(s, ST_CONFLICT, ST_PHRASE_CYCLE "%s" ST_PHRASE_SELF_CYCLE, t->key);
    }
    return code;
}

static int report_cycle(strata *s, const struct imported *first)
{
    char text[400] = "";
    const struct imported *t = first;
    for (size_t step = 0, used = 0; step < 6 && used < 300; step++, t = t->next) {
        used += (size_t)snprintf(text + used, sizeof text - used, "%s -> ", t->item->key);
        if (step > 0 && t == first)
            break;
    }
    st_lib_fail(s, ST_CONFLICT, ST_PHRASE_CYCLE "%s...", text);
    st_lib_hint(s, "nothing was written");
    return ST_CONFLICT;
}

int st_import_check_cycles(const struct task_import *m, struct imported *t)
{
    t->before = NULL;
    while (t != NULL) {
        t->on_path = t->links_seen < t->item->link_count;
        if (!t->on_path) {
            t = t->before;
            continue;
        }
        t->next = st_import_dependency(m, &t->item->links[t->links_seen++]);
        if (t->next == NULL)
            continue;
        if (t->next->on_path)
            return report_cycle(m->s, t->next);
        t->next->before = t;
        t = t->next;
    }
    return STRATA_OK;
}
