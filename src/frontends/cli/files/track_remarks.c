/* track_remarks.c - see track_remarks.h. */
#include "frontends/cli/files/track_remarks.h"

#include "api/internal/front_files.h"
#include "base/util/text_scan.h"

/* A note names this many paths. `track --json` has all. */
#define PATHS_NAMED 12

static const struct {
    const char *key, *detail_key;
} json_names[] = {
    [ST_REMARK_SKIPPED] = {"skipped", "reason"},
    [ST_REMARK_INSTRUCTIONS] = {"instructions", NULL},
    [ST_REMARK_NOT_RECEIVED] = {"not_received", "pattern"},
    [ST_REMARK_ELSEWHERE] = {"elsewhere", "reason"},
    [ST_REMARK_DECLINED] = {"declined", "reason"},
    [ST_REMARK_STILL_SHARED] = {"still_shared", "reason"},
    [ST_REMARK_ADOPTED] = {"adopted_ignores", NULL},
};

/* `groups` has an object for each kind of remark: by the replica and the detail, a group. That has these
 * two, and the set of its paths. */
static void collect(void *groups, const struct st_remark *remark)
{
    json_t *by_detail = json_array_get(groups, remark->kind);
    json_auto_t *name = cli_string(remark->path);
    json_auto_t *key =
        json_sprintf("%s %s", remark->replica != NULL ? remark->replica : "", remark->detail);
    if (json_object_get(by_detail, json_string_value(key)) == NULL)
        (void)json_object_set_new(by_detail, json_string_value(key),
                                  json_pack("{s:s,s:s*,s:{}}", "detail", remark->detail, "replica",
                                            remark->replica, "paths"));

    json_t *paths = json_object_get(json_object_get(by_detail, json_string_value(key)), "paths");
    (void)json_object_set(paths, json_string_value(name), name);
}

static void add_to_answer(json_t *answer, enum st_track_remark remark, json_t *group)
{
    const char *key = json_names[remark].key;
    if (json_object_get(answer, key) == NULL)
        (void)json_object_set_new(answer, key, json_array());

    json_t *paths = json_object_get(group, "paths");
    for (void *at = json_object_iter(paths); at != NULL; at = json_object_iter_next(paths, at)) {
        json_t *one = json_pack("{s:O,s:O*}", "file", json_object_iter_value(at), "replica",
                                json_object_get(group, "replica"));
        if (json_names[remark].detail_key != NULL)
            (void)json_object_set(one, json_names[remark].detail_key,
                                  json_object_get(group, "detail"));
        (void)json_array_append_new(json_object_get(answer, key), one);
    }
}

static const char *names_of(struct cli *c, json_t *paths)
{
    const char *names = "";
    size_t count = 0;
    for (void *at = json_object_iter(paths); at != NULL; at = json_object_iter_next(paths, at)) {
        if (count == PATHS_NAMED)
            return cli_format(c, "%s, and %zu more (strata track --json)", names,
                              json_object_size(paths) - count);
        names = cli_format(c, "%s%s%s", names, count++ > 0 ? ", " : "", json_object_iter_key(at));
    }
    return names;
}

static void say(struct cli *c, enum st_track_remark remark, json_t *group)
{
    const char *detail = out_json_get(group, "detail");
    const char *const track_again[] = {"strata", "track", detail, NULL};
    const char *names = names_of(c, json_object_get(group, "paths"));
    if (remark == ST_REMARK_SKIPPED)
        cli_note(c, "skipped (%s): %s", detail, names);
    else if (remark == ST_REMARK_ELSEWHERE)
        cli_note(c, "left on the replica %s (%s): %s", out_json_get(group, "replica"), detail,
                 names);
    else if (remark == ST_REMARK_DECLINED)
        cli_note(c, "shared by another replica, but not received here (%s): %s", detail, names);
    else if (remark == ST_REMARK_STILL_SHARED)
        cli_note(
            c,
            "still shared (%s), until you run `strata untrack FILE` or `strata untrack DIR/`: %s",
            detail, names);
    else if (remark == ST_REMARK_ADOPTED)
        cli_note(c,
                 "exceptions from the .gitignore of the replica %s (`strata track '!RULE'` removes "
                 "one): %s",
                 out_json_get(group, "replica"), names);
    else if (remark == ST_REMARK_INSTRUCTIONS)
        cli_note(c,
                 "agents follow these instruction files, and any replica can change them "
                 "(`strata untrack FILE` ends that): %s",
                 names);
    else
        cli_note(c, "run `%s` to get these files of other replicas: %s",
                 cli_shell_line(c, track_again), names);

    if (strcmp(detail, ST_SKIP_TYPE) == 0)
        cli_note(c, "to share such files, run `strata track DIR/ --all` on each replica");
}

int track_answer(struct cli *c)
{
    json_auto_t *groups = json_pack("[{},{},{},{},{},{},{}]");
    json_auto_t *answer = json_pack("{s:O}", "files", c->list);
    if (st_track_remark_each(c->s, collect, groups) != STRATA_OK)
        cli_warn(c, "cannot tell which files are skipped: %s", strata_last_error(c->s)->message);

    for (enum st_track_remark remark = 0; remark < ST_REMARK_KINDS; remark++) {
        json_t *group = json_array_get(groups, remark);
        for (void *at = json_object_iter(group); at != NULL;
             at = json_object_iter_next(group, at)) {
            if (c->json)
                add_to_answer(answer, remark, json_object_iter_value(at));
            else
                say(c, remark, json_object_iter_value(at));
        }
    }
    return c->json ? cli_json(c, json_incref(answer)) : 0;
}
