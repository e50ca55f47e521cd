/*
 * aged.c - aged KIND COUNT DIRECTORY: gives a workspace a long past, through the library.
 *
 *   waiting   COUNT tasks wait to land; the workspace needs a rule with a check
 *   landed    as many have landed
 *   hourly    an hourly task has run so many times, up to now
 *   state     the file state.json was rewritten as often; the directory is tracked
 *   rewritten the same, and each tenth time a note was added
 */
#include "api/handle/handle.h"
#include "api/internal/merge_queue.h"
#include "base/os/env.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define HOUR_MS (3600ull * 1000)

static strata *s;
static uint64_t back_ms;

const struct st_env *__real_st_env_posix(void);
const struct st_env *__wrap_st_env_posix(void);

static uint64_t earlier_ms(void *ctx)
{
    return __real_st_env_posix()->wall_ms(ctx) - back_ms;
}

const struct st_env *__wrap_st_env_posix(void)
{
    static struct st_env env;
    env = *__real_st_env_posix();
    env.wall_ms = earlier_ms;
    return &env;
}

static void ok(int code)
{
    if (code == STRATA_OK)
        return;

    (void)fprintf(stderr, "aged: %s\n", s != NULL ? s->error.message : "no workspace");
    exit(1);
}

static void finish_next(void)
{
    strata_task_taken taken;
    strata_task_query any = {.size = sizeof any, .agent = "ann"};
    ok(strata_task_next(s, &any, 0, 0, 0, NULL, &taken));

    strata_task_end end = {sizeof end, taken.id, taken.token, "done", .commit = ""};
    ok(strata_task_finish(s, &end, NULL));
}

static void hand_in(unsigned long count, bool lands)
{
    for (unsigned long i = 0; i < count; i++) {
        char id[STRATA_TASK_SIZE];
        strata_task_new task = {sizeof task, "mend a part", .priority = STRATA_PRIORITY_NONE};
        ok(strata_task_add(s, &task, STRATA_NO_FLUSH, id, NULL));
        finish_next();
        if (!lands)
            continue;

        strata_landing l;
        ok(strata_landing_get(s, id, &l));
        ok(st_landing_end_checked(s, id, l.token, NULL, NULL));
    }
}

static void recur(unsigned long count)
{
    char id[STRATA_TASK_SIZE];
    const strata_field_value values[] = {{"every", "1h"}, {"tz", "UTC"}};
    strata_task_new task = {sizeof task, "look at the inbox", .priority = STRATA_PRIORITY_NONE,
                            .values = values, .value_count = 2};
    ok(strata_task_add(s, &task, 0, id, NULL));

    while (count-- > 0) {
        back_ms -= HOUR_MS;
        finish_next();
    }
}

static void save(const char *dir, const char *name, unsigned long long number)
{
    struct st_pathname path = st_path_in(dir, "%s", name);
    if (!st_file_print(path.text, ST_FILE_OVERWRITE, "{\n  \"runs\": %llu\n}\n", number))
        exit(1);
    ok(strata_files_update(s, 0, NULL));
}

static void rewrite(const char *dir, unsigned long count, bool adds_notes)
{
    strata_status status;
    ok(strata_status_get(s, &status));
    for (unsigned long long number = status.records; count > 0; count--, number++) {
        char note[32];
        (void)snprintf(note, sizeof note, "note-%llu.md", number);
        save(dir, "state.json", number);
        if (adds_notes && count % 10 == 0)
            save(dir, note, number);
    }
}

int main(int argc, char **argv)
{
    if (argc != 4)
        return 2;

    unsigned long count = strtoul(argv[2], NULL, 10);
    bool is_hourly = strcmp(argv[1], "hourly") == 0;
    back_ms = is_hourly ? count * HOUR_MS : 0;

    strata_error error;
    strata_options options = {.size = sizeof options, .agent = "ann"};
    ok(strata_open(argv[3], &options, &s, &error));
    if (is_hourly)
        recur(count);
    else if (strcmp(argv[1], "rewritten") == 0 || strcmp(argv[1], "state") == 0)
        rewrite(argv[3], count, strcmp(argv[1], "rewritten") == 0);
    else
        hand_in(count, strcmp(argv[1], "landed") == 0);

    strata_close(s);
    return 0;
}
