/*
 * fuzz_shell_naming.c - any bytes as a sub-agent's shell command. The scanner only inserts its option,
 * and leaves the same bytes alone if they are in single quotes.
 */
#include "base/util/alloc.h"
#include "frontends/cli/agents/shell_naming.h"

#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n);

/* No command contains this name, so each one in the result was inserted. */
#define NAME "\001"

/* Returns the count of insertions. */
static size_t check(const char *command)
{
    ST_AUTO(st_buf_release) struct st_buf named = {.alloc = st_alloc_libc()};
    size_t count = 0;
    shell_name_agent(&named, command, NAME);
    for (struct st_str rest = st_buf_str(&named); rest.n > 0;) {
        if (st_take_text(&rest, " --sub-agent " NAME) ||
            st_take_text(&rest, "--sub-agent " NAME " ")) {
            count++;
            continue;
        }
        ST_ASSERT(*command != '\0' && *command == *rest.p);
        command++;
        rest = (struct st_str){rest.p + 1, rest.n - 1};
    }
    ST_ASSERT(*command == '\0');
    return count;
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n)
{
    ST_AUTO(st_buf_release) struct st_buf quoted = {.alloc = st_alloc_libc()};
    char *command = strndup((const char *)bytes, n);
    ST_ASSERT(command != NULL);
    command[strcspn(command, NAME)] = '\0';
    ST_ASSERT(check(command) == 0 || strstr(command, "strata") != NULL);
    st_buf_add_text(&quoted, "echo '");
    for (const char *p = command; *p != '\0'; p++)
        st_buf_add_str(&quoted, *p == '\'' ? ST_STR("'\\''") : (struct st_str){p, 1});
    st_buf_add_text(&quoted, "'");
    ST_ASSERT(check(quoted.p) == 0);
    free(command);
    return 0;
}
