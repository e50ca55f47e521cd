/* cmd_blame.c - blame: who wrote each line of a tracked file. */
#include "actions/output/file_changes.h"
#include "frontends/cli/common/cli.h"
#include "frontends/cli/files/shared_files.h"

#include <sys/param.h>

struct blaming {
    struct cli *c;
    struct st_git_users users;
};

static int visit_line(void *arg, struct st_str text, const struct st_change_origin *origin)
{
    struct blaming *b = arg;
    if (!cli_list_next(b->c))
        return 1;

    json_t *line = json_pack("{s:o,s:s,s:o,s:s}", "text", out_json_text(text.p, text.n), "agent",
                             origin->agent, "time", out_json_time(origin->time_ms), "replica",
                             origin->replica);
    return cli_append(b->c->list, out_json_with_author(line, &b->users, origin));
}

static struct out_excerpt author_of(const json_t *line)
{
    return out_author_on(out_author(line), out_json_get(line, "replica"));
}

static void put_lines(const json_t *lines)
{
    int width = 0;
    for (size_t i = 0; i < json_array_size(lines); i++)
        width = MAX(width, out_width(author_of(json_array_get(lines, i)).text));

    for (size_t i = 0; i < json_array_size(lines); i++) {
        const json_t *line = json_array_get(lines, i);
        const char *text = out_json_get(line, "text");
        struct out_excerpt author = author_of(line);
        cli_put("%s%*s  %s %4zu  ", author.text, width - out_width(author.text), "",
                out_json_get(line, "time"), i + 1);
        out_put_text(stdout, text, strlen(text), 0);
        (void)putchar('\n');
    }
}

static int refuse_untracked(struct cli *c)
{
    strata_error error = *strata_last_error(c->s);
    if (shared_files_refuse_view(c, c->args[0]) != 0)
        return c->status;
    return cli_error(c, STRATA_NOT_FOUND,
                     "`strata track` lists the files; for a fact, use `strata history ENTITY`",
                     "%s", error.message);
}

static int cmd_blame(struct cli *c)
{
    uint64_t as_of_ms = cli_time(c, &opt_as_of, true);
    if (cli_open(c) != 0)
        return c->status;

    struct blaming b = {.c = c};
    int code = st_git_users_read(c->s, &b.users);
    if (code == STRATA_OK)
        code = st_file_line_each(c->s, c->args[0], as_of_ms, visit_line, &b);
    st_git_users_release(&b.users);
    if (code == STRATA_NOT_FOUND && as_of_ms == 0)
        return refuse_untracked(c);
    if (code == STRATA_OK && c->json)
        return cli_pack(c, "{s:O,s:b}", "lines", c->list, "more", c->more);

    if (!c->json)
        put_lines(c->list);
    if (c->more)
        cli_note(c, "there are more lines; --limit 0 shows all");
    return cli_listed(c, code, NULL, "the file is empty");
}

/* clang-format off */
const struct cli_command cli_blame_commands[] = {
    {"blame", "FILE", 1, 1, {&opt_as_of, &opt_limit},
     "show the author, replica and time of each line of a tracked file",
     "The author is the agent if Strata knows it, and otherwise the Git user of that replica.",
     {{"strata blame MEMORY.md --limit 0", "all lines"},
      {"strata blame MEMORY.md --as-of 2h", "the text of two hours ago"}},
     cmd_blame, CLI_READS | CLI_PAGE_READS},
    {0},
};
/* clang-format on */
