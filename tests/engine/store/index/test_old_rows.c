/* test_old_rows.c - the text index after a release before 0.5.0 has written to it. */
#include "support/lib_world.h"

#include "api/handle/handle.h"
#include "engine/store/index/index_internal.h"

#define TEXT "明天去温室浇水"

static int count_match(void *count, const strata_attribute *a)
{
    (void)a;
    ++*(size_t *)count;
    return 0;
}

static size_t matches(strata *s, const char *words)
{
    size_t count = 0;
    ok(s, strata_search(s, words, 10, count_match, &count));
    return count;
}

static void run_sql(strata *s, const char *script)
{
    assert_int_equal(st_sql_run(s->index, script, "change"), ST_OK);
}

/* Such a release advances the position, but it splits no text, and leaves the row ~t as it is. */
static void search_as_old_release(strata *s, const char *entity)
{
    char unsplit[200];
    snprintf(unsplit, sizeof unsplit, "UPDATE fts SET value='" TEXT "' WHERE entity='%s'", entity);
    run_sql(s, "CREATE TEMP TABLE saved AS SELECT * FROM kv WHERE k=CAST('~t' AS BLOB)");
    assert_int_equal(matches(s, entity), 1);
    run_sql(s, unsplit);
    run_sql(s, "DELETE FROM kv WHERE k=CAST('~t' AS BLOB);"
               "INSERT INTO kv SELECT * FROM saved; DROP TABLE saved");
}

static void test_old_rows_are_indexed_again(void **state)
{
    (void)state;
    static const char *const entities[] = {"first", "second", "third"};
    world_init("w");
    strata *s = world_open("w", NULL);
    assert_int_equal(matches(s, "nothing"), 0); /* opens the index */

    for (size_t i = 0; i < 3; i++) {
        world_set(s, entities[i], "note", TEXT);
        world_set(s, "moving", "note", "before");
        search_as_old_release(s, entities[i]);
        if (i > 0) /* the first time, nothing new waits to be indexed */
            world_set(s, "moving", "note", "after");

        assert_int_equal(matches(s, "温室"), i + 1);
        assert_int_equal(matches(s, "before"), i == 0);
    }
    strata_close(s);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_old_rows_are_indexed_again, world_setup,
                                        world_teardown),
    };
    return cmocka_run_group_tests_name("old rows", tests, NULL, NULL);
}
