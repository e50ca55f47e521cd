/*
 * test_own_entities.c - the table of Strata's own entities, and its copy in the manual.
 *
 *   test_own_entities docs/internals/format.md
 *
 * tests/frontends/serve/agents/test_own_entities.py checks that the front ends do what the manual's table says.
 */
#include "engine/core/own_entities.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

static const char *manual_path;

static const char *yes_no(bool value)
{
    return value ? "yes" : "no";
}

static void assert_line_shows(const char *line, const struct st_own_entity *row)
{
    static const char *const writers[] = {
        [ST_WRITTEN_BY_ITS_COMMAND] = "its command",
        [ST_WRITTEN_LOCALLY] = "local",
        [ST_WRITTEN_BY_SECRETS] = "anyone",
    };
    const char *name = strcmp(row->name, ST_OWN_PREFIX) == 0 ? ST_OWN_PREFIX "*" : row->name;
    bool needs_person =
        row->for_people == ST_PEOPLE_ANSWER_CASES || row->for_people == ST_PEOPLE_ORDER_REDACTIONS;
    const char *writer = needs_person ? "operator" : writers[row->writers];
    const char *redacts = row->redaction == ST_REDACTS_VALUES ? "values" : "nothing";

    char expected[256];
    (void)snprintf(expected, sizeof expected, "| `%s` | %s | %s | %s | %s | %s | %s |", name,
                   writer, yes_no(row->imported), yes_no(row->exported), yes_no(row->in_views),
                   yes_no(row->searched), redacts);

    char found[256];
    (void)snprintf(found, sizeof found, "%.*s", (int)strlen(expected), line);
    assert_string_equal(found, expected);
}

static void test_the_manual_has_the_same_rows(void **state)
{
    (void)state;
    FILE *manual = fopen(manual_path, "r");
    assert_non_null(manual);

    char line[1024];
    bool in_section = false;
    size_t count = 0;
    while (fgets(line, sizeof line, manual) != NULL) {
        if (line[0] == '#')
            in_section = strcmp(line, "### Strata's own entities\n") == 0;
        if (!in_section || strncmp(line, "| `", 3) != 0)
            continue;

        assert_true(count < st_own_entity_count);
        assert_line_shows(line, &st_own_entities[count]);
        count++;
    }

    (void)fclose(manual);
    assert_int_equal(count, st_own_entity_count);
}

static void test_each_row_is_found_and_agrees_with_itself(void **state)
{
    (void)state;
    for (size_t i = 0; i < st_own_entity_count; i++) {
        const struct st_own_entity *row = &st_own_entities[i];
        assert_ptr_equal(st_own_entity(st_str_of(row->name)), row);

        bool is_guarded = row->writers == ST_WRITTEN_BY_ITS_COMMAND;
        assert_int_equal(row->refusal != NULL, is_guarded);
        assert_int_equal(row->advice != NULL, is_guarded);
        assert_false(is_guarded && row->imported);
    }
}

static void test_only_the_prefix_makes_another_name_our_own(void **state)
{
    (void)state;
    const struct st_own_entity *other_names = st_own_entity(ST_STR(ST_OWN_PREFIX));
    assert_ptr_equal(st_own_entity(ST_STR(ST_LANDING_ENTITY "s")), other_names);
    assert_ptr_equal(st_own_entity(ST_STR(ST_COST_COUNTER_PREFIX "USD")), other_names);

    const char *const foreign[] = {"",   "strata",   "Strata:rules", "my strata:rules",
                                   "#1", "#0:secret"};
    for (size_t i = 0; i < sizeof foreign / sizeof *foreign; i++)
        assert_null(st_own_entity(st_str_of(foreign[i])));
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_manual_has_the_same_rows),
        cmocka_unit_test(test_each_row_is_found_and_agrees_with_itself),
        cmocka_unit_test(test_only_the_prefix_makes_another_name_our_own),
    };

    manual_path = argc > 1 ? argv[1] : "docs/internals/format.md";
    return cmocka_run_group_tests(tests, NULL, NULL);
}
