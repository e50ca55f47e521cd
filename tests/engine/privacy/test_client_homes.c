/* test_client_homes.c - the table of homes, beside the list of clients and the manual, which is the argument. */
#include "engine/privacy/client_homes.h"

#include "base/os/file_io.h"
#include "base/util/alloc.h"
#include "base/util/text_scan.h"
#include "runner/clients/client_table.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#define TITLE(name, title, is_run, has_hooks) title,

static void test_each_client_has_a_row(void **state)
{
    (void)state;
    static const char *const titles[] = {CLIENT_TABLE(TITLE, TITLE) "Hermes Agent"};
    for (size_t i = 0; i < sizeof titles / sizeof *titles; i++) {
        bool has_row = false;
        for (enum st_client_home home = ST_HOME_FIRST; home < ST_HOME_KINDS; home++)
            has_row |= strcmp(st_home_rows[home].client, titles[i]) == 0;
        if (!has_row)
            fail_msg("%s needs a row in client_homes.c", titles[i]);
    }
}

static void add_cell(struct st_buf *out, const char *list, const char *prefix)
{
    if (list == NULL)
        st_buf_add_text(out, " nothing |");
    for (struct st_str rest = st_str_of(list); rest.n > 0;) {
        struct st_str word = st_take_until(&rest, ' ');
        const char *start = st_take_text(&word, "HOME/") ? "~/" : prefix;
        st_buf_printf(out, " `%s%.*s`%s", start, (int)word.n, word.p, rest.n > 0 ? "," : " |");
    }
}

static void test_the_manual_has_the_table(void **manual_path)
{
    struct st_buf table = {.alloc = st_alloc_libc()};
    st_buf_add_text(&table, "|---|---|---|\n");
    for (enum st_client_home home = ST_HOME_FIRST; home < ST_HOME_KINDS; home++) {
        st_buf_printf(&table, "| %s |", st_home_rows[home].client);
        add_cell(&table, st_home_rows[home].places, "$");
        add_cell(&table, st_home_rows[home].shared, "");
        st_buf_add_char(&table, '\n');
    }
    st_buf_add_char(&table, '\n');

    char *manual = st_file_read(*manual_path, SIZE_MAX, NULL);
    if (manual == NULL || strstr(manual, st_buf_text(&table)) == NULL)
        fail_msg("the manual needs this table:\n%s", st_buf_text(&table));
    free(manual);
    st_buf_release(&table);
}

static void test_of_an_agents_state_only_the_learned_skills_travel(void **state)
{
    (void)state;
    struct st_str shared =
        ST_STR("agents/ agents/main/agent/ agents/main/agent/workshop-skills/tax/SKILL.md");
    while (shared.n > 0)
        assert_int_equal(st_home_part_of(ST_HOME_OPENCLAW, st_take_until(&shared, ' ')),
                         ST_HOME_PART_SHARED);

    struct st_str local = ST_STR(
        "agents/main/sessions/ agents/main/agent/models.json agents/main/notes.md "
        "agents/main/agent/codex-home/skills/ agents/main/agent agents/workshop-skills/x.md");
    while (local.n > 0)
        assert_int_equal(st_home_part_of(ST_HOME_OPENCLAW, st_take_until(&local, ' ')),
                         ST_HOME_PART_SESSIONS);
}

static void test_linked_folders_follow_their_rows(void **state)
{
    (void)state;
    struct st_str shared =
        ST_STR("linked/ linked/memory/shop/a.md linked/codex/ linked/codex/AGENTS.md "
               "linked/codex/skills/x/run.sh linked/agents/skills/ skills/x/run.sh");
    while (shared.n > 0)
        assert_int_equal(st_linked_home_part_of(st_take_until(&shared, ' ')), ST_HOME_PART_SHARED);

    struct st_str local =
        ST_STR("linked/codex/config.toml linked/codex/sessions/ linked/codex/rules/ "
               "linked/agents/AGENTS.md linked/gemini/ linked/codex history.jsonl");
    while (local.n > 0)
        assert_int_not_equal(st_linked_home_part_of(st_take_until(&local, ' ')),
                             ST_HOME_PART_SHARED);
    assert_int_equal(st_home_part_of(ST_HOME_CLAUDE_CODE, ST_STR("linked/")),
                     ST_HOME_PART_UNLISTED);
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_each_client_has_a_row),
        cmocka_unit_test_prestate(test_the_manual_has_the_table, argv[argc - 1]),
        cmocka_unit_test(test_of_an_agents_state_only_the_learned_skills_travel),
        cmocka_unit_test(test_linked_folders_follow_their_rows),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
