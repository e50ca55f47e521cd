/* unit_text.c - see unit_text.h. */
#include "actions/machine/unit_text.h"

#include "base/util/text_scan.h"

#define ENV_PROGRAM "/usr/bin/env"

struct unit_syntax {
    const char *command_start, *word_start, *word_end;
    const char *special, *escaped[5];
};

static const struct unit_syntax systemd = {
    .command_start = "ExecStart=",
    .word_start = "\"",
    .word_end = "\" ",
    .special = "\"\\%$\n",
    .escaped = {"\\\"", "\\\\", "%%", "$$", "\\n"},
};

static const struct unit_syntax launchd = {
    .command_start = "<key>ProgramArguments</key><array>\n",
    .word_start = "  <string>",
    .word_end = "</string>\n",
    .special = "&<>",
    .escaped = {"&amp;", "&lt;", "&gt;"},
};

/* --- writing ---------------------------------------------------------------------------------- */

static void add_escaped(struct st_buf *out, const struct unit_syntax *syntax, const char *text)
{
    for (; *text != '\0'; text++) {
        const char *special = strchr(syntax->special, *text);
        if (special != NULL)
            st_buf_add_text(out, syntax->escaped[special - syntax->special]);
        else
            st_buf_add_char(out, *text);
    }
}

static void add_words(struct st_buf *out, const struct unit_syntax *syntax,
                      const char *const *words)
{
    for (; *words != NULL; words++) {
        st_buf_add_text(out, syntax->word_start);
        add_escaped(out, syntax, *words);
        st_buf_add_text(out, syntax->word_end);
    }
}

/* Since version 254, systemd does not check ConditionPathExists= at a restart. But it runs this command. */
static void add_systemd_condition(struct st_buf *out, const struct unit_description *unit)
{
    const char *const test[] = {
        "/bin/sh",         "-c",          "test -e \"$0\" && test -x \"$1\"",
        unit->needed_file, unit->argv[0], NULL};
    st_buf_add_text(out, "ExecCondition=");
    add_words(out, &systemd, test);
    st_buf_add_char(out, '\n');
}

static void write_for_systemd(const struct unit_description *unit, struct st_buf *out)
{
    st_buf_printf(out, "[Unit]\nDescription=%s, %s\n\n[Service]\n", unit->title, unit->name);
    if (unit->needed_file != NULL)
        add_systemd_condition(out, unit);

    st_buf_printf(out, "%s\"" ENV_PROGRAM "\" ", systemd.command_start);
    for (const struct unit_variable *variable = unit->variables; variable->name != NULL;
         variable++) {
        st_buf_printf(out, "\"%s=", variable->name);
        add_escaped(out, &systemd, variable->value);
        st_buf_add_text(out, systemd.word_end);
    }
    add_words(out, &systemd, unit->argv);

    st_buf_printf(out, "\nSyslogIdentifier=strata\nRestart=on-failure\nRestartSec=%u\n",
                  unit->restart_s);
    st_buf_add_text(out, "\n[Install]\nWantedBy=default.target\n");
}

static void add_property(struct st_buf *out, const char *key, const char *value)
{
    st_buf_printf(out, "<key>%s</key><string>", key);
    add_escaped(out, &launchd, value);
    st_buf_add_text(out, "</string>\n");
}

/* launchd restarts a service if any one condition holds. So a needed file must be the only one. */
static void add_keep_alive(struct st_buf *out, const char *needed_file)
{
    st_buf_add_text(out, "<key>KeepAlive</key><dict>");
    if (needed_file != NULL) {
        st_buf_add_text(out, "<key>PathState</key><dict><key>");
        add_escaped(out, &launchd, needed_file);
        st_buf_add_text(out, "</key><true/></dict>");
    } else {
        st_buf_add_text(out, "<key>SuccessfulExit</key><false/>");
    }
    st_buf_add_text(out, "</dict>\n");
}

/* macOS names a login item after its first argument, so env(1) cannot set the variables. An SSH login has only a
 * background session, and launchd refuses an agent there unless it names that type. */
static void write_for_launchd(const struct unit_description *unit, struct st_buf *out)
{
    st_buf_add_text(out, "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n");
    st_buf_printf(out, "<plist version=\"1.0\"><dict>\n<!-- %s -->\n", unit->title);
    add_property(out, "Label", unit->name);
    add_property(out, "StandardOutPath", unit->log_file);
    add_property(out, "StandardErrorPath", unit->log_file);

    st_buf_add_text(out, launchd.command_start);
    add_words(out, &launchd, unit->argv);
    st_buf_add_text(out, "</array>\n<key>EnvironmentVariables</key><dict>\n");
    for (const struct unit_variable *variable = unit->variables; variable->name != NULL; variable++)
        add_property(out, variable->name, variable->value);

    st_buf_add_text(out, "</dict>\n<key>LimitLoadToSessionType</key>"
                         "<array><string>Aqua</string><string>Background</string></array>\n");
    st_buf_printf(out, "<key>ThrottleInterval</key><integer>%u</integer>\n", unit->restart_s);
    st_buf_add_text(out, "<key>RunAtLoad</key><true/>\n");
    add_keep_alive(out, unit->needed_file);
    st_buf_add_text(out, "</dict></plist>\n");
}

void unit_text_write(enum unit_format format, const struct unit_description *unit,
                     struct st_buf *out)
{
    if (format == UNIT_FORMAT_LAUNCHD)
        write_for_launchd(unit, out);
    else
        write_for_systemd(unit, out);
}

/* --- reading ---------------------------------------------------------------------------------- */

static char take_character(const struct unit_syntax *syntax, struct st_str *text)
{
    for (size_t i = 0; syntax->special[i] != '\0'; i++)
        if (st_take_text(text, syntax->escaped[i]))
            return syntax->special[i];
    return st_take_front(text, 1).p[0];
}

void unit_text_read_command(enum unit_format format, struct st_str text, struct st_buf *words)
{
    const struct unit_syntax *syntax = format == UNIT_FORMAT_LAUNCHD ? &launchd : &systemd;
    const char *start = st_text_find(text, syntax->command_start);
    if (start == NULL)
        return;

    (void)st_take_front(&text, (size_t)(start - text.p) + strlen(syntax->command_start));
    size_t empty_size = words->n;
    while (st_take_text(&text, syntax->word_start)) {
        bool may_be_program = st_text_starts(text, "/") && !st_text_starts(text, ENV_PROGRAM);
        bool precedes_program = words->n == empty_size && !may_be_program;
        while (text.n > 0 && !st_take_text(&text, syntax->word_end))
            st_buf_add_char(words, take_character(syntax, &text));

        st_buf_add_char(words, '\0');
        if (precedes_program)
            st_buf_truncate(words, empty_size);
    }
}
