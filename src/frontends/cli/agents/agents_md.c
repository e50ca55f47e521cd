/* agents_md.c - Strata's block in AGENTS.md. */
#include "frontends/cli/agents/client_setup.h"

#include "frontends/cli/common/user_file.h"

#include <errno.h>

/* How our block begins says what the file was like before. A view's block begins otherwise
 * (engine/markdown/view_block.h). */
enum block_kind { BLOCK_PLAIN, BLOCK_UNENDED, BLOCK_IN_EMPTY, BLOCK_KINDS };
static const char *const block_begins[BLOCK_KINDS] = {
    [BLOCK_PLAIN] = "<!-- strata:begin -->\n",
    [BLOCK_UNENDED] = "<!-- strata:begin; no newline was at the end -->\n",
    [BLOCK_IN_EMPTY] = "<!-- strata:begin; the file was empty -->\n",
};
static const char block_end[] = "<!-- strata:end -->\n";
static const char block_text[] =
    "## Strata\n\n"
    "If your prompt comes from Strata, with a task and \"How to work\", follow that prompt.\n"
    "The rest of this section is then not for you.\n\n"
    "Run `strata prime` (or call the MCP tool `prime`) before you begin. It tells you your name,\n"
    "what waits for you, and the rules. Keep that name for the whole session.\n\n"
    "To add to the end of shared notes: `strata append FILE TEXT`.\n\n"
    "If `prime` says that the worktree is your own: commit, then run `strata done N`. Strata\n"
    "merges your work, and you need nothing of what follows.\n\n"
    "Otherwise, if other agents work here (`strata agent list`):\n\n"
    "- Before you edit a file: `strata reserve FILE`.\n"
    "- Commit only your own files, under the lock: `strata lock git -- git ...`.\n"
    "- If a silent agent's task blocks you: `strata claim N --take-over`.\n";

static char *find_block(char *text, enum block_kind *kind)
{
    for (*kind = 0; *kind < BLOCK_KINDS; ++*kind) {
        char *at = strstr(text, block_begins[*kind]);
        if (at != NULL)
            return at;
    }
    return NULL;
}

/* Takes our block out of the text, with what was put before it. */
static bool cut_block(char *text, enum block_kind *kind)
{
    char *begin = find_block(text, kind), *end = begin != NULL ? strstr(begin, block_end) : NULL;
    if (end == NULL)
        return false;
    end += sizeof block_end - 1;
    if (begin > text + 1 && begin[-1] == '\n' && begin[-2] == '\n')
        begin -= *kind == BLOCK_UNENDED && *end == '\0' ? 2 : 1;
    memmove(begin, end, strlen(end) + 1);
    return true;
}

int agents_md_add(struct cli *c, const char *path, bool *added)
{
    char *text = user_file_read(c, path);
    if (text == NULL)
        return cli_error(c, STRATA_IO, "it was not touched; a symbolic link is not followed",
                         "%s cannot be changed: %s", path, strerror(errno));
    enum block_kind kind;
    if (find_block(text, &kind) == NULL) {
        bool empty = text[0] == '\0', ended = empty || out_ends_with(text, "\n");
        kind = !ended ? BLOCK_UNENDED : empty && st_exists(path) ? BLOCK_IN_EMPTY : BLOCK_PLAIN;
        text = cli_format(c, "%s%s%s%s%s%s", text, ended ? "" : "\n", empty ? "" : "\n",
                          block_begins[kind], block_text, block_end);
        if (!user_file_replace(path, text))
            return cli_cannot_write(c, path);
        *added = true;
    }
    return 0;
}

bool agents_md_remove(struct cli *c, const char *path)
{
    char *text = user_file_read(c, path);
    bool good = text != NULL;
    enum block_kind kind;
    if (good && cut_block(text, &kind)) {
        bool made_by_us = text[0] == '\0' && kind != BLOCK_IN_EMPTY;
        good = made_by_us ? st_file_remove(path) : user_file_replace(path, text);
    }
    if (!good)
        cli_note(c, "%s was left as it is: it cannot be changed: %s", path, strerror(errno));
    return good;
}
