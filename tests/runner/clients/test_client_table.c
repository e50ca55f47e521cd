/* test_client_table.c - the table of clients agrees with their rows, and each row is well formed. */
#include "runner/clients/client.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

extern char **environ;

static bool lists(const char *list, const char *name)
{
    while (*list != '\0') {
        size_t size = strcspn(list, ", |");
        if (size == strlen(name) && strncmp(list, name, size) == 0)
            return true;
        list += size + strspn(list + size, ", |");
    }
    return false;
}

static void test_a_row_has_the_name_that_the_table_gives_it(void **state)
{
    (void)state;
#define EXPECT_NAME(name, title, is_run, has_hooks)                                                \
    assert_ptr_equal(client_named(#name), &client_##name);
    CLIENT_TABLE(EXPECT_NAME, EXPECT_NAME)
    assert_null(client_named("clau"));
}

static void test_the_help_lists_the_clients_that_run_starts(void **state)
{
    (void)state;
    for (size_t i = 0; clients[i] != NULL; i++) {
        const char *name = clients[i]->name;
        assert_int_equal(lists(HEADLESS_NAMES, name), headless_client_named(name) != NULL);
    }
}

static bool calls_hooks(const struct client_file *files)
{
    for (; files != NULL && files->path != NULL; files++)
        if (strstr(files->text, "strata hook") != NULL)
            return true;
    return false;
}

static void test_the_help_lists_the_clients_that_call_hooks(void **state)
{
    (void)state;
    for (size_t i = 0; clients[i] != NULL; i++) {
        bool calls = calls_hooks(clients[i]->plugin_files);
        for (const struct client_part *part = clients[i]->parts; part->name != NULL; part++)
            calls |= calls_hooks(part->files);

        assert_int_equal(lists(CLIENT_HOOK_CALLERS, clients[i]->name), calls);
    }
}

/* The set-up takes a part with a dash for a further one, and looks at the part before it. */
static void test_parts_are_named_after_their_client(void **state)
{
    (void)state;
    for (size_t i = 0; clients[i] != NULL; i++) {
        const char *name = clients[i]->name;
        assert_string_equal(clients[i]->parts[0].name, name);

        for (const struct client_part *part = clients[i]->parts + 1; part->name != NULL; part++) {
            struct st_str rest = st_str_of(part->name);
            assert_true(st_take_text(&rest, name) && st_take_text(&rest, "-"));
        }
    }
}

static void expect_usable(const struct client_file *files)
{
    struct st_arena texts = {0};
    const struct client_place at = {&texts, "/state", "market", "/tree"};
    for (; files != NULL && files->path != NULL; files++) {
        assert_int_equal(client_expand(&at, files->path)[0], '/');

        json_auto_t *parsed = json_loads(files->text, 0, NULL);
        if (strstr(files->path, ".json") != NULL)
            assert_non_null(parsed);
    }
    st_arena_reset(&texts);
}

static void test_each_file_has_an_absolute_path_and_valid_json(void **state)
{
    (void)state;
    assert_int_equal(setenv("HOME", "/home", 1), 0);
    for (size_t i = 0; clients[i] != NULL; i++)
        expect_usable(clients[i]->plugin_files);
    for (size_t i = 0; client_part_at(i) != NULL; i++)
        expect_usable(client_part_at(i)->files);
}

/* All rows are asked about a tool, so two of them must not give one name two meanings. */
static void test_a_tool_has_one_kind(void **state)
{
    (void)state;
    for (size_t i = 0; clients[i] != NULL; i++) {
        for (enum tool_kind kind = TOOL_READS; kind < TOOL_KINDS; kind++) {
            for (struct st_str rest = st_str_of(clients[i]->hooks.tools[kind]); rest.n > 0;) {
                struct st_str word = st_take_until(&rest, ' ');
                char name[64];
                (void)snprintf(name, sizeof name, "%.*s", (int)word.n, word.p);
                assert_int_equal(hook_tool_kind(name), kind);
            }
        }
    }
    assert_int_equal(hook_tool_kind("Reader"), TOOL_OTHER);
    assert_int_equal(hook_tool_kind("mcp__strata__next"), TOOL_STRATA);
}

/* The library has its own list of the variables that name a session. */
static void test_the_library_gives_a_variable_to_the_same_client(void **state)
{
    (void)state;
    size_t sessions = 0;
    for (size_t i = 0; clients[i] != NULL; i++) {
        for (const char *const *name = clients[i]->agent_variables; *name != NULL; name++) {
            char setting[64];
            (void)snprintf(setting, sizeof setting, "%s=a", *name);
            char *only[] = {setting, NULL};
            char **before = environ;
            strata_session session = {.size = sizeof session};

            environ = only;
            const char *revealing = client_agent_variable();
            bool is_session = strata_session_find(&session);
            environ = before;

            assert_string_equal(revealing, *name);
            if (is_session)
                assert_string_equal(session.client, clients[i]->name);
            sessions += is_session;
        }
    }
    assert_true(sessions > 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_row_has_the_name_that_the_table_gives_it),
        cmocka_unit_test(test_the_help_lists_the_clients_that_run_starts),
        cmocka_unit_test(test_the_help_lists_the_clients_that_call_hooks),
        cmocka_unit_test(test_parts_are_named_after_their_client),
        cmocka_unit_test(test_each_file_has_an_absolute_path_and_valid_json),
        cmocka_unit_test(test_a_tool_has_one_kind),
        cmocka_unit_test(test_the_library_gives_a_variable_to_the_same_client),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
