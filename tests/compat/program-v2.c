/*
 * program-v2.c - uses what version 0.2.0 adds to strata.h. check-api.sh runs it in an empty Git work tree.
 * It never changes: a change that breaks it breaks the programs of users.
 */
#undef NDEBUG
#include <assert.h>
#include <stdlib.h>
#include <strata.h>
#include <string.h>

#define OK(call) assert((call) == STRATA_OK)

/* A limit may grow. The size of a caller's buffer may not change. */
static_assert(STRATA_NAME_SIZE_MAX >= 255 && STRATA_AGENT_SIZE_MAX >= 64, "names");
static_assert(STRATA_STATUS_SIZE_MAX >= 1024 && STRATA_VALUE_SIZE_MAX >= 65536, "texts");
static_assert(STRATA_RECORD_OPS_MAX >= 1024 && STRATA_AFTER_MAX >= 1000, "records");
static_assert(STRATA_RESULT_SIZE_MAX >= 131072, "results");
static_assert(STRATA_NUMBER_MAX >= 9007199254740991, "numbers");
static_assert(STRATA_PATH_SIZE == 4096, "paths");

static int on_message(void *found, const strata_message *m)
{
    *(bool *)found = m->data_size == 4 && memcmp(m->data, "data", 4) == 0;
    return 0;
}

static void messages(strata *s)
{
    strata_message_new m = {.size = sizeof m,
                            .to = "bob",
                            .text = "hi",
                            .text_size = 2,
                            .data = "data",
                            .data_size = 4,
                            .create = true};
    char id[STRATA_TASK_SIZE];
    bool found = false;
    OK(strata_message_post(s, &m, id));
    OK(strata_message_each(s, "bob", 10, on_message, &found));
    assert(found);
}

static void files(strata *s)
{
    const char *const texts[3] = {"a\n", "a\nb\n", "a\n"};
    const size_t sizes[3] = {2, 4, 2};
    char *merged, tree[STRATA_PATH_SIZE], same[STRATA_PATH_SIZE], path[STRATA_PATH_SIZE];
    size_t size;
    OK(strata_append(s, "notes.md", "a", 1));
    assert(strata_file_merge(s, "notes.md", texts, sizes, &merged, &size) == STRATA_NOT_FOUND);
    OK(strata_track(s, "notes.md"));
    OK(strata_append(s, "notes.md", "b", 1));
    OK(strata_file_merge(s, "notes.md", texts, sizes, &merged, &size));
    assert(size == 4 && memcmp(merged, "a\nb\n", 4) == 0);
    free(merged);

    assert(strata_work_tree(NULL, tree) && strata_work_tree_of("notes.md", same, path));
    assert(strcmp(tree, same) == 0 && strcmp(path, "notes.md") == 0);
}

/* These only have to compile. */
const strata_event edit = {.kind = STRATA_EDIT, .changes = "+b", .changes_size = 2};
const strata_sync_options before_push = {.if_written = true, .total_ms = 1000};

int main(void)
{
    strata_init_options init = {.size = sizeof init, .name = "desk"};
    strata_options options = {.size = sizeof options, .agent = "ann"};
    strata_init_result result;
    strata_status status;
    strata_error error;
    strata *s;
    OK(strata_init(".", &init, &result, &error));
    OK(strata_open(".", &options, &s, &error));
    messages(s);
    files(s);
    OK(strata_status_get(s, &status));
    assert(strcmp(status.replicas[0].version, STRATA_VERSION) == 0);
    OK(strata_restored(s, "eve", "a snapshot"));
    OK(strata_coordinator_clear(s, "eve", "nothing ran"));
    strata_close(s);
    return 0;
}
