/* top_keys.c - the keys of `strata top`. An answer runs its command, as the person would. */
#include "actions/output/evidence.h"
#include "actions/pending/cases.h"
#include "base/os/process.h"
#include "base/os/terminal.h"
#include "base/util/alloc.h"
#include "engine/core/record.h"
#include "frontends/cli/operator/top.h"

#include <sys/param.h>

/* After an answer, the next case accepts none for this long: the person has not read it yet. */
#define PAUSE_MS 700
/* The bytes of one key arrive together; after this time, an escape is the key itself. */
#define ESCAPE_MS 50
#define PAGE_ROWS 10
/* The longest answer has 10 arguments; the program and the global options add 7. */
#define ARGUMENTS_MAX 32

enum {
    CONTROL_U = 21,
    ESCAPE = 27,
    DELETE = 127,
    KEY_NONE = 256,
    KEY_UP,
    KEY_DOWN,
    KEY_PAGE_UP,
    KEY_PAGE_DOWN,
    KEY_PASTE,
    KEY_PASTE_END,
    KEY_NEW_LINE
};

static void say(struct top *t, const char *text)
{
    out_clean(text, t->message, sizeof t->message);
}

/* --- running an answer ------------------------------------------------------------------------ */

/* A person answers under their own name, not under that of the directory. */
static const char *name_of(const struct cli *c)
{
    const char *user = c->named_by == CLI_NAMED_BY_DIRECTORY ? st_user_name() : NULL;
    return user != NULL && st_agent_check(st_str_of(user)) == ST_OK ? user : c->agent;
}

/* Shows the first line that the command printed, and returns whether it succeeded. */
static bool run_command(struct top *t, const json_t *arguments)
{
    char program[ST_PATH_SIZE];
    const char *argv[ARGUMENTS_MAX] = {st_program_path(program) ? program : "strata", "--dir",
                                       cli_dir(t->c)};
    const char *const options[][2] = {{"--state-dir", t->c->state_dir}, {"--agent", name_of(t->c)}};
    size_t count = 3;
    for (size_t i = 0; i < 2; i++)
        for (size_t k = 0; k < 2 && options[i][1] != NULL; k++)
            argv[count++] = options[i][k];
    ST_ASSERT(count + json_array_size(arguments) < ARGUMENTS_MAX);
    for (size_t i = 0; i < json_array_size(arguments); i++)
        argv[count++] = json_string_value(json_array_get(arguments, i));
    struct st_buf streams[2] = {{.alloc = st_alloc_libc()}, {.alloc = st_alloc_libc()}};
    struct st_process p = {ST_PROCESS_PLAIN, argv, .take = st_process_take_both, .arg = streams};
    int status = st_process_run(&p);
    struct st_buf *said = &streams[status != 0];
    out_need_memory(!said->failed);
    st_buf_truncate(said, strcspn(st_buf_text(said), "\n"));
    say(t, status < 0 ? "Not sent: cannot start strata." : st_buf_text(said));
    st_buf_release(&streams[0]);
    st_buf_release(&streams[1]);
    return status == 0;
}

static void give_answer(struct top *t)
{
    json_auto_t *arguments = top_arguments(t);
    if (t->settled != NULL) {
        say(t, "Not sent: this item is no longer pending.");
        t->chosen = 0;
    } else if (top_input(t) != NULL && (t->typed.n == 0 || strcmp(t->typed.p, "-") == 0)) {
        say(t, "This answer needs a text."); /* `-` would read the terminal */
    } else if (run_command(t, arguments)) {
        top_replace(&t->undo,
                    json_incref(json_object_get(json_object_get(top_answer(t), "undo"), "argv")));
        top_replace(&t->open, NULL);
        t->chosen = 0;
        t->answered_ms = top_now_ms();
    }
    (void)top_read(t);
}

static void undo_answer(struct top *t)
{
    if (t->undo == NULL)
        say(t, "There is nothing to undo.");
    else if (run_command(t, t->undo))
        top_replace(&t->undo, NULL);
    (void)top_read(t);
}

/* The terminal's own clipboard also works through ssh. */
static void copy_command(struct top *t)
{
    json_auto_t *arguments = top_arguments(t), *command = case_command_json(arguments);
    json_auto_t *encoded = out_json_base64(json_string_value(command), json_string_length(command));
    if (arguments != NULL && encoded != NULL)
        cli_draw(stdout, "\033]52;c;%s\a", json_string_value(encoded));
    say(t, arguments != NULL ? "Copied, if your terminal allows it." : "Choose an answer first.");
}

/* --- keys ------------------------------------------------------------------------------------- */

static void move_by(struct top *t, size_t rows, bool down)
{
    size_t from = t->view == TOP_CASES ? t->open_index : t->scroll;
    size_t to = down ? from + rows : from - MIN(from, rows);
    if (t->view == TOP_CASES) /* the next case has taken the place of a settled one */
        top_open_case(t, to - (down && t->settled != NULL));
    else
        t->scroll = to;
}

static void choose(struct top *t, size_t number)
{
    bool paused = t->answered_ms != 0 && top_now_ms() - t->answered_ms < PAUSE_MS;
    if (paused || t->settled != NULL ||
        number > json_array_size(json_object_get(t->open, "answers")))
        return;
    t->view = TOP_CASES;
    t->chosen = number;
    t->typing = top_input(t) != NULL ? &t->typed : NULL;
    say(t, "");
}

static void show(struct top *t, enum top_view view)
{
    t->view = t->view == view && view > TOP_TASKS ? TOP_CASES : view;
    t->scroll = t->chosen = 0;
    (void)top_read(t);
}

static void command_key(struct top *t, int key)
{
    static const char view_keys[] = "natel?"; /* by enum top_view */
    const char *view = key > 0 && key < KEY_NONE ? strchr(view_keys, key) : NULL;
    if (view != NULL) {
        show(t, (enum top_view)(view - view_keys));
    } else if (key == 'j' || key == 'k' || key == KEY_DOWN || key == KEY_UP) {
        move_by(t, 1, key == 'j' || key == KEY_DOWN);
    } else if (key == KEY_PAGE_DOWN || key == KEY_PAGE_UP) {
        move_by(t, PAGE_ROWS, key == KEY_PAGE_DOWN);
    } else if (key >= '1' && key <= '9') {
        choose(t, (size_t)(key - '0'));
    } else if (key == '\n' && t->chosen != 0) {
        give_answer(t);
    } else if (key == 'u') {
        undo_answer(t);
    } else if (key == 'c') {
        copy_command(t);
    } else if (key == '/' || key == ESCAPE) {
        st_buf_reset(&t->find);
        t->typing = key == '/' ? &t->find : NULL;
        show(t, key == '/' ? TOP_TASKS : TOP_CASES);
    }
    t->ends = key == 'q';
}

static void text_key(struct top *t, struct st_buf *text, int key)
{
    if (key == KEY_NEW_LINE || (key == '\n' && t->pasting)) {
        st_buf_add_char(text, '\n');
    } else if (key == '\n' && t->chosen != 0) {
        give_answer(t);
        t->typing = t->chosen != 0 ? text : NULL;
    } else if (key == '\n' || key == ESCAPE) {
        t->typing = NULL;
    } else if (key == DELETE || key == '\b') {
        size_t size = text->n;
        while (size > 0 && (text->p[--size] & 0xc0) == 0x80)
            continue;
        st_buf_truncate(text, size);
    } else if (key == CONTROL_U) {
        st_buf_reset(text);
    } else if ((key >= ' ' || key == '\t') && key < KEY_NONE) {
        st_buf_add_char(text, (char)key);
    }
    out_need_memory(!text->failed);
}

static int read_sequence(void)
{
    static const struct {
        const char *ending;
        int key;
    } keys[] = {{"A", KEY_UP},         {"B", KEY_DOWN},     {"5~", KEY_PAGE_UP},
                {"6~", KEY_PAGE_DOWN}, {"200~", KEY_PASTE}, {"201~", KEY_PASTE_END}};
    char ending[16] = "";
    int byte = st_terminal_read(ESCAPE_MS);
    if (byte != '[' && byte != 'O')
        return byte == '\n' ? KEY_NEW_LINE : ESCAPE;
    for (size_t n = 0; n + 1 < sizeof ending && (byte = st_terminal_read(ESCAPE_MS)) >= 0; n++) {
        ending[n] = (char)byte;
        if (byte >= '@')
            break;
    }
    for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++)
        if (strcmp(keys[i].ending, ending) == 0)
            return keys[i].key;
    return KEY_NONE;
}

void top_key(struct top *t, int byte)
{
    int key = byte == ESCAPE ? read_sequence() : byte;
    if (key == KEY_PASTE || key == KEY_PASTE_END)
        t->pasting = key == KEY_PASTE;
    else if (t->typing != NULL)
        text_key(t, t->typing, key);
    else if (!t->pasting) /* a pasted text is never a row of commands */
        command_key(t, key);
}
