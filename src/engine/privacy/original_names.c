/*
 * original_names.c - derives the name of an original from that of its copy. See file_names.h.
 *
 * Programs and people name a copy by adding a *mark* to the original's name: in front of it (#a.md#,
 * Copy of a.md), behind it (a.md~, a.md.bak.1, a.idx-wal), or before its extension (a (1).md, a.old.md).
 * So each separator in a name is tried as the beginning of a mark.
 */
#include "engine/privacy/file_names.h"

static const char mark_words[] =
    "bak bk bkp bkup backup old orig original prev previous new save saved autosave snapshot tmp "
    "temp swp part rej copy kopie copie copia conflict conflicted sync base local remote";

/* No file system has a longer name, and the work grows with its square. Bytes. */
#define NAME_SIZE_MAX 255

enum mark { NO_MARK, POSSIBLE_MARK, CERTAIN_MARK };

static bool is_among(char c, const char *characters)
{
    struct st_str list = st_str_of(characters);
    return memchr(list.p, c, list.n) != NULL;
}

static bool is_digit(char c)
{
    return c >= '0' && c <= '9';
}

/* `tail` begins with a separator, and follows `head` in the name. */
static enum mark mark_of(struct st_str head, struct st_str tail)
{
    size_t mark_count = 0, other_count = 0;
    bool begins_with_mark = false;
    for (struct st_str rest = tail, word; (word = st_name_next_word(&rest)).n > 0;) {
        bool is_mark = st_name_is_one_of(word, mark_words);
        begins_with_mark |= is_mark && other_count == 0;
        mark_count += is_mark;
        other_count += !is_mark && word.n > 1; /* single letters occur in v2 and in times */
    }

    /* A tool may add any text to its mark: a.sync-conflict-1-ABC.md, a (Ann's conflicted copy).md. */
    bool is_in_brackets =
        st_name_is_one_of(tail, "(*") || st_name_matches(ST_STR(" (*"), tail, true);
    if (mark_count > 0 && (other_count == 0 || is_in_brackets))
        return CERTAIN_MARK;
    if (tail.p[0] == '~' || (tail.p[0] == '.' && begins_with_mark))
        return CERTAIN_MARK;

    /* What remains is a number. If it continues one, it is part of a date or a version. */
    bool has_digit = false;
    for (size_t i = 0; i < tail.n; i++)
        has_digit |= is_digit(tail.p[i]);
    if (other_count > 0 || !has_digit)
        return NO_MARK;
    if (!is_among(tail.p[0], "-_"))
        return CERTAIN_MARK;
    return is_digit(head.p[head.n - 1]) ? NO_MARK : POSSIBLE_MARK;
}

/* The mark of a name that has all of the original's in front of `tail`. */
static enum mark final_mark_of(struct st_str head, struct st_str tail)
{
    if (st_name_is_one_of(tail, "-wal -shm -journal"))
        return CERTAIN_MARK;

    /* Behind an extension, anything is a mark: a.md.Xk3p9Z, a.md.gz. But a.spec.ts is a file of its own. */
    bool follows_extension = st_name_stem_size(head) < head.n;
    bool has_known_extension = st_name_kind_of(tail) != ST_NAME_UNKNOWN;
    enum mark mark = mark_of(head, tail);
    if (!follows_extension)
        return has_known_extension ? NO_MARK : mark;
    if (mark == NO_MARK && tail.p[0] != '.')
        return NO_MARK;

    bool is_certain_anyway = mark != NO_MARK && st_name_kind_of(head) != ST_NAME_UNKNOWN;
    return has_known_extension && !is_certain_anyway ? POSSIBLE_MARK : CERTAIN_MARK;
}

static struct st_str without_front_mark(struct st_str name)
{
    if (name.n > 2 && name.p[0] == '#' && name.p[name.n - 1] == '#')
        return (struct st_str){name.p + 1, name.n - 2};

    for (struct st_str marks = ST_STR("~$|~|copy of |backup of |backup-|backup_|old-|old_");
         marks.n > 0;) {
        struct st_str mark = st_take_until(&marks, '|');
        if (name.n > mark.n && st_name_matches(mark, (struct st_str){name.p, mark.n}, false))
            return (struct st_str){name.p + mark.n, name.n - mark.n};
    }
    return name;
}

void st_name_each_original(struct st_str name,
                           void (*visit)(void *arg, struct st_original_name original), void *arg)
{
    if (name.n > NAME_SIZE_MAX)
        return;

    const struct st_str none = ST_STR("");
    struct st_str rest = without_front_mark(name);
    for (; rest.n < name.n; rest = without_front_mark(name)) {
        name = rest;
        visit(arg, (struct st_original_name){name, none, false});
    }

    size_t stem_size = st_name_stem_size(name);
    struct st_str extension = {name.p + stem_size, name.n - stem_size};
    for (size_t at = 1; at < name.n; at++) {
        if (!is_among(name.p[at], " .-_(~"))
            continue;

        struct st_str head = {name.p, at};
        enum mark mark = final_mark_of(head, (struct st_str){name.p + at, name.n - at});
        if (mark != NO_MARK)
            visit(arg, (struct st_original_name){head, none, mark == POSSIBLE_MARK});

        /* Some editors put the mark in the place of the extension: a.bak. */
        bool may_lack_extension = mark == CERTAIN_MARK && st_name_stem_size(head) == head.n;
        for (struct st_str usual = ST_STR(".md .txt .json"); may_lack_extension && usual.n > 0;)
            visit(arg, (struct st_original_name){head, st_take_until(&usual, ' '), true});

        bool is_in_stem = at < stem_size && extension.n > 0;
        mark = is_in_stem ? mark_of(head, (struct st_str){name.p + at, stem_size - at}) : NO_MARK;
        if (mark != NO_MARK)
            visit(arg, (struct st_original_name){head, extension, mark == POSSIBLE_MARK});

        /* A copy of a copy has both marks: a (1).md.bak. */
        bool is_last_mark = at == stem_size && final_mark_of(head, extension) == CERTAIN_MARK;
        if (is_last_mark)
            st_name_each_original(head, visit, arg);
    }
}
