/* test_dependence.c - the pure rules for whether a file stops a command under a lock or key. */
#include "api/grants/dependence.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

/* Each letter is a grant, the oldest first. y: the file has changed; n: it has not. A capital: the grant was long. */
static void test_last_grants(void **state)
{
    static const struct {
        const char *grants;
        bool depends;
    } rows[] = {
        {"", false},     {"y", true},     {"n", false},    {"yy", true},    {"yn", false},
        {"ny", false},   {"yyy", true},   {"nyy", false},  {"nyyy", true},  {"yyyny", false},
        {"yyyyy", true}, {"Y", false},    {"Ny", true},    {"yN", true},    {"nyyY", false},
        {"nyNyy", true}, {"yyyn", false}, {"nYYY", false}, {"ynyyy", true},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        struct st_dependence_facts file = {.streak = 0};
        bool is_first = true;
        for (const char *grant = rows[i].grants; *grant != '\0'; grant++) {
            bool is_long = *grant == 'Y' || *grant == 'N';
            bool has_changed = *grant == 'y' || *grant == 'Y';
            file.streak =
                st_streak_next(file.streak, is_first, has_changed, ST_COUNTED_GRANT_MS + is_long);
            is_first = is_first && is_long;
        }
        if ((st_dependence_of(file) == ST_DEPENDS_BY_STREAK) != rows[i].depends)
            fail_msg("after the grants \"%s\"", rows[i].grants);
    }
}

static void test_dependence(void **state)
{
    static const struct {
        struct st_dependence_facts file;
        enum st_dependence expected;
    } rows[] = {
        {{.streak = 2}, ST_DEPENDS_NOT},
        {{.is_named = true}, ST_DEPENDS_BY_NAME},
        {{.is_input = true}, ST_DEPENDS_BY_INPUT},
        {{.is_named = true, .is_input = true, .streak = 3}, ST_DEPENDS_BY_NAME},
        {{.streak = 3, .is_dismissed = true}, ST_DEPENDS_NOT},
        {{.is_named = true, .streak = 3, .is_dismissed = true}, ST_DEPENDS_BY_NAME},
        {{.is_input = true, .streak = 3, .is_dismissed = true}, ST_DEPENDS_BY_INPUT},
        {{.is_named = true, .is_input = true, .streak = 3, .is_excepted = true}, ST_DEPENDS_NOT},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++)
        if (st_dependence_of(rows[i].file) != rows[i].expected)
            fail_msg("row %zu", i);
}

#define CAUSE(name) [ST_OUTDATED_##name] = true

static void test_verdict(void **state)
{
    static const struct {
        struct st_outdated_facts file;
        enum st_outdated_cause expected;
    } rows[] = {
        {{.dependence = ST_DEPENDS_BY_NAME}, ST_OUTDATED_NOT},
        {{ST_DEPENDS_NOT, {CAUSE(UNWRITTEN), CAUSE(STUCK), CAUSE(IN_DOUBT)}, false},
         ST_OUTDATED_NOT},
        {{ST_DEPENDS_BY_NAME, {CAUSE(UNWRITTEN)}, false}, ST_OUTDATED_UNWRITTEN},
        {{ST_DEPENDS_BY_NAME, {CAUSE(UNWRITTEN), CAUSE(STUCK)}, true}, ST_OUTDATED_UNWRITTEN},
        {{ST_DEPENDS_BY_STREAK, {CAUSE(STUCK)}, false}, ST_OUTDATED_STUCK},
        {{ST_DEPENDS_BY_STREAK, {CAUSE(UNSENT)}, false}, ST_OUTDATED_UNSENT},
        {{ST_DEPENDS_BY_INPUT, {CAUSE(OLD_INPUT)}, false}, ST_OUTDATED_OLD_INPUT},
        {{ST_DEPENDS_BY_INPUT, {CAUSE(IN_DOUBT)}, false}, ST_OUTDATED_IN_DOUBT},
        {{ST_DEPENDS_BY_NAME, {CAUSE(OWN_COPY)}, false}, ST_OUTDATED_OWN_COPY},
        {{ST_DEPENDS_BY_NAME, {CAUSE(OWN_COPY)}, true}, ST_OUTDATED_NOT},
        {{ST_DEPENDS_BY_NAME, {CAUSE(OWN_COPY), CAUSE(STUCK)}, true}, ST_OUTDATED_STUCK},
        {{ST_DEPENDS_BY_NAME, {CAUSE(ELSEWHERE)}, false}, ST_OUTDATED_ELSEWHERE},
        {{ST_DEPENDS_BY_INPUT, {CAUSE(ELSEWHERE)}, false}, ST_OUTDATED_NOT},
        {{ST_DEPENDS_BY_STREAK, {CAUSE(ELSEWHERE)}, false}, ST_OUTDATED_NOT},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++)
        if (st_outdated_verdict(&rows[i].file) != rows[i].expected)
            fail_msg("row %zu", i);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_last_grants),
        cmocka_unit_test(test_dependence),
        cmocka_unit_test(test_verdict),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
