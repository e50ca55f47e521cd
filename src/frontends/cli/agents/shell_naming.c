/*
 * shell_naming.c - see shell_naming.h.
 *
 * A variable in front of the command would be simpler, but the client's permission rules would no
 * longer match. Text must never change by mistake, so the scan stops at syntax that it does not
 * follow. A call that it misses runs under the parent's name.
 */
#include "frontends/cli/agents/shell_naming.h"

#define BLANKS     " \t"
#define SEPARATORS ";&|()\n"

/* Syntax with quotes of its own, here-documents and arrays. */
static bool is_intricate(const char *p, bool quoted)
{
    if (*p == '`' || strncmp(p, "${", 2) == 0)
        return true;
    return quoted
               ? strncmp(p, "$(", 2) == 0
               : strncmp(p, "$'", 2) == 0 || strncmp(p, "<<", 2) == 0 || strncmp(p, "=(", 2) == 0;
}

/* The end of the word at p. NULL: the scan has to stop. */
static const char *word_end(const char *p)
{
    char quote = '\0';
    for (; *p != '\0' && (quote != '\0' || strchr(BLANKS SEPARATORS, *p) == NULL); p++) {
        if (*p == quote)
            quote = '\0';
        else if (quote == '\'')
            continue;
        else if (*p == '\\' && p[1] != '\0')
            p++;
        else if (is_intricate(p, quote != '\0'))
            return NULL;
        else if (quote == '\0' && (*p == '\'' || *p == '"'))
            quote = *p;
    }
    return quote == '\0' ? p : NULL;
}

/* Whether the name of a command can still follow. */
static bool leads_command(struct st_str word)
{
    static const char *const words[] = {"if",    "then", "else", "elif", "while",
                                        "until", "do",   "time", "!",    "{"};
    for (size_t i = 0; i < sizeof words / sizeof *words; i++)
        if (st_str_equal(word, st_str_of(words[i])))
            return true;
    return memchr(word.p, '=', word.n) != NULL;
}

void shell_name_agent(struct st_buf *out, const char *text, const char *agent)
{
    enum { AT_COMMAND, AFTER_STRATA, IN_ARGUMENTS } at = AT_COMMAND;
    bool named = strstr(text, "STRATA_AGENT=") != NULL;
    while (!named && *text != '\0') {
        if (strchr(BLANKS SEPARATORS, *text) != NULL) {
            if (strchr(SEPARATORS, *text) != NULL)
                at = *text == ')' ? IN_ARGUMENTS : AT_COMMAND;
            st_buf_add_char(out, *text++);
            continue;
        }
        const char *end = *text == '#' ? text + strcspn(text, "\n") : word_end(text);
        if (end == NULL)
            break;
        struct st_str word = {text, (size_t)(end - text)};
        /* Any other word may be an option that takes the next one as its value. */
        bool plain = *text != '-' && strspn(text, "abcdefghijklmnopqrstuvwxyz-") == word.n;
        if (plain)
            st_buf_add_str(out, word);
        if (at == AFTER_STRATA) {
            st_buf_add_text(out, plain ? " --sub-agent " : "--sub-agent ");
            st_buf_add_text(out, agent);
            st_buf_add_text(out, plain ? "" : " ");
        }
        if (!plain)
            st_buf_add_str(out, word);
        if (at == AT_COMMAND && st_str_equal(word, ST_STR("strata")))
            at = AFTER_STRATA;
        else if (at != AT_COMMAND || !leads_command(word))
            at = IN_ARGUMENTS;
        text = end;
    }
    st_buf_add_text(out, text);
}
