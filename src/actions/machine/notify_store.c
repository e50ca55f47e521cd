/* notify_store.c - see notify_store.h. */
#include "actions/machine/notify_store.h"

#include "actions/output/escapes_and_times.h"
#include "actions/pending/cases.h"
#include "base/os/file_replace.h"

#include <stdlib.h>
#include <sys/param.h>

/* Spaces at the end of a file: room for the ids of a few dozen events. Bytes. */
#define RESERVE_SIZE 2048

struct st_pathname notify_path(const struct page_link *link, const char *name)
{
    return st_path_in(link->dir.text, "notify/%s", name);
}

struct st_pathname notify_file(const struct page_link *link, json_int_t id, const char *ending)
{
    return st_path_in(link->dir.text, "notify/%lld.%s", (long long)id, ending);
}

json_t *notify_read(const char *path)
{
    char *text = st_file_read(path, ST_FILE_SIZE_MAX, NULL);
    json_auto_t *value = text != NULL ? json_loads(text, 0, NULL) : NULL;
    free(text);
    return json_is_object(value) ? json_incref(value) : NULL;
}

/* Needs no new block if the text fits the file. The part that may not fit goes first, as spaces, so
 * that a failure leaves the old text whole. */
static bool overwrite(const char *path, const char *text)
{
    int old_size = (int)st_file_stamp_follow(path).size;
    int growth = MAX((int)strlen(text) - old_size, 0);
    return old_size > 0 && st_file_print(path, ST_FILE_APPEND, "%*s", growth, "") &&
           st_file_print(path, ST_FILE_FLUSH, "%-*s", old_size, text);
}

enum st_code notify_write(const char *path, const json_t *object, struct st_fault *fault)
{
    char *text = json_dumps(object, JSON_COMPACT);
    json_auto_t *padded = text != NULL ? json_sprintf("%s%*s", text, RESERVE_SIZE, "") : NULL;
    enum st_code code =
        padded != NULL
            ? st_file_put(st_env_posix(), path, st_str_of(json_string_value(padded)), true, fault)
            : st_fail(fault, ST_NO_MEMORY, "out of memory");
    if (code == ST_NO_SPACE && text != NULL && overwrite(path, text))
        code = ST_OK;
    free(text);
    return code;
}

struct target_listing {
    const struct page_link *link;
    json_t *targets;
};

static int insert_target(void *arg, const char *name)
{
    struct target_listing *l = arg;
    json_t *target =
        out_ends_with(name, ".target") ? notify_read(notify_path(l->link, name).text) : NULL;
    if (target == NULL)
        return 0;
    size_t at = json_array_size(l->targets);
    while (at > 0 &&
           notify_number(json_array_get(l->targets, at - 1), "id") > notify_number(target, "id"))
        at--;
    return json_array_insert_new(l->targets, at, target);
}

json_t *notify_targets(const struct page_link *link)
{
    const struct st_env *env = st_env_posix();
    struct target_listing l = {link, json_array()};
    if (link->dir.text[0] != '\0')
        (void)env->list(env->ctx, notify_path(link, "").text, insert_target, &l);
    return l.targets;
}

unsigned notify_kinds(const char *word)
{
    for (int kind = 0; kind < CASE_KINDS; kind++)
        if (st_str_equal(st_str_of(word), st_str_of(case_kind_names[kind])))
            return 1U << kind;
    return st_str_equal(st_str_of(word), ST_STR(NOTIFY_NEEDS_YOU)) ? (1U << CASE_KINDS) - 1 : 0;
}

const char *notify_task(const char *word)
{
    struct st_str rest = st_str_of(word);
    return st_take_text(&rest, "done:") ? rest.p : NULL;
}
