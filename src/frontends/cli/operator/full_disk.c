/* full_disk.c - see full_disk.h. A run cannot record a full disk, so this looks for itself. */
#include "frontends/cli/operator/full_disk.h"

#include "base/os/disk_space.h"
#include "base/os/utf8_snprintf.h"
#include "runner/worktrees/task_worktree.h"

static struct say_words words_for(const char *path)
{
    struct say_words plain;
    st_format_whole(plain.text, sizeof plain.text,
                    "no space is left for %.240s; agents and checks wait for room", path);

    struct say_words words;
    out_clean(plain.text, words.text, sizeof words.text);
    return words;
}

struct say_words full_disk_text(struct cli *c)
{
    if (st_disk_is_full(strata_state_dir(c->s)))
        return words_for(strata_state_dir(c->s));

    struct task_trees trees;
    bool has_trees = task_trees_find(cli_host(c), &trees);
    if (has_trees && st_disk_is_full(trees.root))
        return words_for(trees.root);
    if (has_trees && st_disk_is_full(trees.dir.text))
        return words_for(trees.dir.text);
    return (struct say_words){""};
}
