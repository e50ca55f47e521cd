/*
 * original_names.c - derives the name of an original from that of its copy. See file_names.h.
 *
 * Programs and people name a copy by adding a *mark* to the original's name: in front of it (#a.md#,
 * Copy of a.md), behind it (a.md~, a.md.bak.1, a.idx-wal), or before its extension (a (1).md, a.old.md).
 * So each separator in a name is tried as the beginning of a mark.
 */
#include "engine/privacy/file_names.h"
#include "engine/privacy/secret_fields.h"

#define SEPARATORS " .-_(~"

static const char mark_words[] =
    "bak bk bkp bkup backup old orig autosave snapshot tmp swp rej copy kopie copie copia conflict "
    "conflicted gz bz xz zst tar tgz tbz txz zip rar";
/* Tools use these as marks, but people also give them to files of their own. */
static const char weak_mark_words[] =
    "original prev previous new save saved temp part sync base local remote";
/* Such a file is made to be shared in the place of a local one. */
static const char template_words[] = "example sample template tmpl tpl dist default defaults";

/* No file system has a longer name, and the work grows with its square. Bytes. */
#define NAME_SIZE_MAX 255

static bool is_among(char c, const char *characters)
{
    struct st_str list = st_str_of(characters);
    return memchr(list.p, c, list.n) != NULL;
}

/* `tail` has no words, so it is a number or nothing. */
static enum st_copy_mark number_mark_of(struct st_str head, struct st_str tail)
{
    size_t digit_count = 0;
    for (size_t i = 0; i < tail.n; i++)
        digit_count += st_is_digit(tail.p[i]);

    /* A year or a month names a part of a series. A full date may name a backup. */
    bool is_period = (digit_count == 4 || digit_count == 6) && tail.p[1] == '2' && tail.p[2] == '0';
    if (digit_count == 0 || is_period)
        return ST_NO_MARK;
    if (!is_among(tail.p[0], "-_"))
        return ST_CERTAIN_MARK;

    /* If it continues a number, it is part of a date or a version. */
    return st_is_digit(head.p[head.n - 1]) ? ST_NO_MARK : ST_POSSIBLE_MARK;
}

/* `tail` begins with a separator, and follows `head` in the name. */
static enum st_copy_mark mark_of(struct st_str head, struct st_str tail)
{
    bool has_mark = false, has_weak_mark = false, has_other_word = false, begins_with_mark = false;
    for (struct st_str rest = tail, word; (word = st_name_next_word(&rest)).n > 0;) {
        if (st_name_is_one_of(word, mark_words)) {
            has_mark = true;
            begins_with_mark |= !has_other_word;
        } else if (st_name_is_one_of(word, weak_mark_words)) {
            has_weak_mark = true;
        } else {
            has_other_word |= !st_name_is_one_of(word, "t z"); /* these occur in times */
        }
    }

    /* A tool may add any text to its mark: a.sync-conflict-1-ABC.md, a (Ann's conflicted copy).md. */
    bool is_in_brackets =
        st_name_is_one_of(tail, "(*") || st_name_matches(ST_STR(" (*"), tail, true);
    if (has_mark && (!has_other_word || is_in_brackets))
        return ST_CERTAIN_MARK;
    if (tail.p[0] == '~' || (tail.p[0] == '.' && begins_with_mark))
        return ST_CERTAIN_MARK;
    if (has_other_word)
        return ST_NO_MARK;
    return has_weak_mark ? ST_POSSIBLE_MARK : number_mark_of(head, tail);
}

/* The mark of a name that has all of the original's in front of `tail`. */
static enum st_copy_mark final_mark_of(struct st_str head, struct st_str tail)
{
    if (st_name_is_one_of(tail, "-wal -shm -journal"))
        return ST_CERTAIN_MARK;

    bool has_known_extension = st_name_kind_of(tail) != ST_NAME_UNKNOWN;
    enum st_copy_mark mark = mark_of(head, tail);
    if (st_name_stem_size(head) == head.n)
        return has_known_extension ? ST_NO_MARK : mark;
    if (mark != ST_NO_MARK) {
        bool may_be_own_file = has_known_extension && st_name_kind_of(head) == ST_NAME_UNKNOWN;
        return may_be_own_file ? ST_POSSIBLE_MARK : ST_CERTAIN_MARK;
    }

    /* A further extension is that of a temporary file or an export: a.md.Xk3p9Z, a.md.pdf. But
     * a.json.example is a template, and a.json.md is a note about a.json. */
    struct st_str rest = tail;
    if (tail.p[0] != '.' || st_name_is_one_of(st_name_next_word(&rest), template_words) ||
        st_name_kind_of(tail) == ST_NAME_NOTE)
        return ST_NO_MARK;
    return has_known_extension ? ST_POSSIBLE_MARK : ST_LIKELY_MARK;
}

/* An archive may have a date or another mark on either side of the folder's name. */
static void visit_packed_folders(struct st_str name,
                                 void (*visit)(void *arg, struct st_original_name original),
                                 void *arg)
{
    for (size_t at = 1; at < name.n; at++) {
        struct st_str head = {name.p, at}, tail = {name.p + at, name.n - at};
        if (is_among(tail.p[0], SEPARATORS) && mark_of(head, tail) != ST_NO_MARK)
            visit(arg, (struct st_original_name){head, ST_STR("/"), ST_LIKELY_MARK, true});
    }

    struct st_str undated = name;
    while (undated.n > 0 && is_among(undated.p[0], "0123456789-_ "))
        st_take_front(&undated, 1);
    if (undated.n < name.n && st_is_digit(name.p[0]) && !st_is_digit(undated.p[-1]))
        visit_packed_folders(undated, visit, arg);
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
        visit(arg, (struct st_original_name){name, none, ST_CERTAIN_MARK, false});
    }

    size_t stem_size = st_name_stem_size(name);
    struct st_str extension = {name.p + stem_size, name.n - stem_size};
    if (st_name_is_one_of(name, "*.tar *.tar.* *.tgz *.tbz2 *.txz *.zip *.7z *.rar"))
        visit_packed_folders(name, visit, arg);

    for (size_t at = 1; at < name.n; at++) {
        if (!is_among(name.p[at], SEPARATORS))
            continue;

        struct st_str head = {name.p, at};
        enum st_copy_mark mark = final_mark_of(head, (struct st_str){name.p + at, name.n - at});
        if (mark != ST_NO_MARK)
            visit(arg, (struct st_original_name){head, none, mark, false});

        /* Some editors put the mark in the place of the extension: a.bak. */
        bool may_lack_extension = mark == ST_CERTAIN_MARK && st_name_stem_size(head) == head.n;
        for (struct st_str usual = ST_STR(".md .txt .json"); may_lack_extension && usual.n > 0;)
            visit(arg, (struct st_original_name){head, st_take_until(&usual, ' '), ST_POSSIBLE_MARK,
                                                 false});

        bool is_in_stem = at < stem_size && extension.n > 0;
        mark =
            is_in_stem ? mark_of(head, (struct st_str){name.p + at, stem_size - at}) : ST_NO_MARK;
        if (mark != ST_NO_MARK)
            visit(arg, (struct st_original_name){head, extension, mark, false});

        /* A copy of a copy has both marks: a (1).md.bak. */
        bool is_last_mark = at == stem_size && final_mark_of(head, extension) >= ST_LIKELY_MARK;
        if (is_last_mark)
            st_name_each_original(head, visit, arg);
    }
}
