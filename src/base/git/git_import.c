/* git_import.c - see git_import.h. */
#include "base/git/git_import.h"

#include "base/util/text_scan.h"

#include <inttypes.h>
#include <stdio.h>

/* `git var -l` prints the settings, and then lines of VARIABLE=NAME <ADDRESS> TIME ZONE. */
static void add_person(struct st_buf *script, const char *variables, const char *variable,
                       uint64_t replica)
{
    const char *line = strstr(variables, variable);
    const char *address = line != NULL ? strchr(line, '<') : NULL;
    if (address != NULL)
        st_buf_printf(script, "%.*s\n", (int)strcspn(address, "\n"), address);
    else
        st_buf_printf(script, "<%016" PRIx64 "@strata> %" PRIu64 " +0000\n", replica,
                      st_clock_ms(ST_CLOCK_WALL) / 1000);
}

void st_git_add_people(struct st_git *g, uint64_t replica, const char *name, struct st_buf *script)
{
    ST_AUTO(st_buf_release) struct st_buf variables = st_buf_new();
    struct st_git_email email = st_git_fallback_email(replica);
    struct st_git_call call = {.args = ST_GIT_ARGS("var", "-l"),
                               .environment = ST_GIT_ARGS(email.variable, "GIT_AUTHOR_NAME=strata",
                                                          "GIT_COMMITTER_NAME=strata"),
                               .out = &variables};
    (void)st_git_run(g, &call);

    st_buf_printf(script, "author %s ", name);
    add_person(script, st_buf_text(&variables), "\nGIT_AUTHOR_IDENT=", replica);
    st_buf_printf(script, "committer %s ", name);
    add_person(script, st_buf_text(&variables), "\nGIT_COMMITTER_IDENT=", replica);
}
