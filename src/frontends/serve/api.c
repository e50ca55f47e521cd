/*
 * api.c - /api: turns a read into the words of commands, or parses its Markdown.
 * docs/reference/page.md describes the forms.
 */
#include "frontends/serve/serve.h"

#include "frontends/serve/markdown_tree.h"

/* A word that is not UTF-8 becomes null, which the command refuses. */
static void add_word(json_t *words, json_t *word)
{
    (void)json_array_append_new(words, word != NULL ? word : json_null());
}

static enum MHD_Result add_option(void *words, enum MHD_ValueKind kind, const char *name,
                                  const char *value)
{
    (void)kind;
    if (strcmp(name, "arg") != 0)
        add_word(words, value != NULL && value[0] != '\0' ? json_sprintf("--%s=%s", name, value)
                                                          : json_sprintf("--%s", name));
    return MHD_YES;
}

static enum MHD_Result add_argument(void *words, enum MHD_ValueKind kind, const char *name,
                                    const char *value)
{
    (void)kind;
    if (strcmp(name, "arg") == 0)
        add_word(words, json_string(value));
    return MHD_YES;
}

enum MHD_Result serve_api_get(const struct serve_request *r)
{
    json_auto_t *words = json_array();
    for (struct st_str path = st_str_of(r->path + strlen("/api/")); path.n > 0;) {
        struct st_str word = st_take_until(&path, '/');
        add_word(words, json_stringn(word.p, word.n));
    }
    (void)MHD_get_connection_values(r->connection, MHD_GET_ARGUMENT_KIND, add_option, words);
    add_word(words, json_string("--"));
    (void)MHD_get_connection_values(r->connection, MHD_GET_ARGUMENT_KIND, add_argument, words);

    ST_AUTO(st_buf_release) struct st_buf body = st_buf_new();
    return serve_reply_json(r, serve_run(r->server, json_pack("[O]", words), SERVE_READS, &body),
                            &body);
}

enum MHD_Result serve_api_read(const struct serve_request *r)
{
    ST_AUTO(st_buf_release) struct st_buf body = st_buf_new();
    json_auto_t *commands = json_loadb(r->body.p, r->body.n, 0, NULL);
    if (json_array_size(commands) == 0 || json_array_size(commands) > SERVE_COMMANDS_MAX)
        return serve_refuse(
            r, MHD_HTTP_BAD_REQUEST, STRATA_USAGE,
            "the body must be a short JSON array of commands, each an array of words");
    st_buf_add_char(&body, '[');
    (void)serve_run(r->server, json_incref(commands), SERVE_READS, &body);
    st_buf_add_char(&body, ']');
    return serve_reply_json(r, MHD_HTTP_OK, &body);
}

static bool is_list_of_texts(const json_t *list)
{
    for (size_t i = 0; i < json_array_size(list); i++)
        if (!json_is_string(json_array_get(list, i)))
            return false;
    return json_is_array(list);
}

enum MHD_Result serve_api_markdown(const struct serve_request *r)
{
    json_auto_t *texts = json_loadb(r->body.p, r->body.n, JSON_ALLOW_NUL, NULL);
    if (!is_list_of_texts(texts) || json_array_size(texts) > SERVE_TEXTS_MAX)
        return serve_refuse(r, MHD_HTTP_BAD_REQUEST, STRATA_USAGE,
                            "the body is a short JSON array of texts");

    ST_AUTO(st_buf_release) struct st_buf body = st_buf_new();
    st_buf_add_char(&body, '[');
    for (size_t i = 0; i < json_array_size(texts); i++) {
        const json_t *text = json_array_get(texts, i);
        json_auto_t *tree =
            markdown_tree((struct st_str){json_string_value(text), json_string_length(text)});
        st_buf_add_text(&body, i > 0 ? "," : "");
        if (tree != NULL)
            serve_add_json(&body, tree);
        else
            st_buf_add_text(&body, "null");
    }
    st_buf_add_char(&body, ']');
    return serve_reply_json(r, MHD_HTTP_OK, &body);
}
