/*
 * file_replace.h - reads files that other programs edit, and replaces them without losing a write.
 *
 * The new text is written beside the file and flushed. Then the two swap names atomically
 * (renameat2(2), RENAME_EXCHANGE), and the displaced text is read again. If it differs from what
 * the new text was made from, another process wrote in between, and the caller records that edit.
 * If the file system cannot swap, link(2) gives the file a second name before rename(2) replaces
 * it. That also keeps the displaced text, but misses a file that is put there between the two
 * calls.
 *
 * The new text is `.<name>.strata-new` in the same directory. A process may die and leave it there,
 * so the caller first notes its inode. If a leftover has that inode, it is ours and can be deleted.
 * Otherwise it is the displaced text, and must be read.
 */
#ifndef ST_FILE_REPLACE_H
#define ST_FILE_REPLACE_H

#include "base/os/file_io.h"
#include "base/pure/buffer.h"

#include <stdio.h>

/* Views and tracked files are read whole. People and agents do not edit larger texts. Bytes. */
#define ST_FILE_SIZE_MAX (64u * 1024 * 1024)

/* What stat(2) says, to see that a file has changed without reading it. */
struct st_file_stamp {
    uint64_t size, inode;
    int64_t mtime_ns, ctime_ns;
};

/* ST_OK, ST_NOT_FOUND, ST_INVALID (a symbolic link, a directory, a device). */
enum st_code st_file_stamp_get(const char *path, struct st_file_stamp *out, struct st_fault *fault);
/* For many files below one directory, whose own path the system then resolves only once. The first
 * function returns a descriptor, or -1. The second follows no symbolic link at the end. */
enum st_file_type { ST_TYPE_MISSING, ST_TYPE_FILE, ST_TYPE_DIRECTORY, ST_TYPE_LINK, ST_TYPE_OTHER };
int st_directory_open(const char *path);
enum st_file_type st_file_stamp_at(int directory, const char *relative, struct st_file_stamp *out);
/* The stamp of whatever the path leads to; all 0 if nothing is there. */
struct st_file_stamp st_file_stamp_follow(const char *path);
/* The modification time of any kind of file; 0: it is missing. */
int64_t st_file_mtime_ns(const char *path);
/* Whether a file or link was written, moved or removed after that time. A program can set the time of a
 * file's content back, and a move keeps it. So this asks for the time of the inode. */
bool st_file_has_changed_since(const char *path, int64_t since_ns);
bool st_file_stamp_equal(const struct st_file_stamp *a, const struct st_file_stamp *b);

/* Whether processes have the file open for writing. Only Linux knows that none has. */
enum st_writers { ST_WRITERS_NONE, ST_WRITERS_SOME, ST_WRITERS_UNKNOWN };
enum st_writers st_file_writers(const char *path);

/* Waits until no process has the file open for writing. A program may empty a file and then write
 * it: the empty file is not an edit, and the write must not go to a replaced file. Waits at most
 * ST_WRITER_WAIT_MS: an editor finishes sooner, and a logger never does. If the kernel cannot tell
 * (files of other users), does not wait. Returns what it saw last. */
#define ST_WRITER_WAIT_MS 500u
enum st_writers st_file_await_writers(const struct st_env *env, const char *path);

/* Appends the whole file to out. stamp may be NULL. Does not follow a symbolic link at the end.
 * ST_NOT_FOUND, ST_INVALID, ST_LIMIT (over max bytes), ... */
enum st_code st_file_get(const char *path, size_t max, struct st_buf *out,
                         struct st_file_stamp *stamp, struct st_fault *fault);
/* Writes a small file of ours: beside it, then rename. Under a lock. */
[[nodiscard]] enum st_code st_file_put(const struct st_env *env, const char *path,
                                       struct st_str text, bool flush, struct st_fault *fault);

/* The same without a lock. A process that dies leaves a file whose name ends in .new. */
[[nodiscard]] enum st_code st_file_put_shared(const struct st_env *env, const char *path,
                                              struct st_str text, bool flush,
                                              struct st_fault *fault);

/* The name of the text beside `path`. False: too long. */
bool st_replace_beside(const char *path, char out[]);

struct st_replace {
    char beside[4096]; /* holds what was displaced, after st_replace_exchange */
    uint64_t new_inode;
    bool existed; /* there was a file to displace */
};

/* Writes and flushes the text beside `path`, with the mode and, if it may, the owner of the file
 * that is there. With `is_owner_only`, group and others get no permission. */
[[nodiscard]] enum st_code st_replace_prepare(const struct st_env *env, const char *path,
                                              struct st_str text, bool is_owner_only,
                                              struct st_replace *out, struct st_fault *fault);
/* The same without the flush, which the caller owes. *stamp is that of the written file. */
[[nodiscard]] enum st_code st_replace_write(const struct st_env *env, const char *path,
                                            struct st_str text, bool is_owner_only,
                                            struct st_file_stamp *stamp, struct st_fault *fault);
/* Gives the text beside `path` that name, unless something has it. 0, or a negative errno value. */
[[nodiscard]] int st_replace_create(const struct st_env *env, const char *beside, const char *path);
/* Exchanges. Then `beside` has what was displaced (nothing when existed is false). */
[[nodiscard]] enum st_code st_replace_exchange(const struct st_env *env, const char *path,
                                               struct st_replace *r, struct st_fault *fault);

/* --- files of the user: a function that fails sets errno -------------------------------------- */

/* The next version of a file. It lies beside the file under a random name, and has its mode. */
struct st_draft {
    const char *path;          /* borrowed */
    char beside[ST_PATH_SIZE]; /* empty: `out` is the file itself */
    FILE *out;                 /* NULL: closed */
};

/* With `through`, a symbolic link, a pipe or a device is written directly. */
bool st_draft_open(struct st_draft *d, const char *path, bool through);
/* Closes the stream. A failure discards the draft. */
[[nodiscard]] bool st_draft_close(struct st_draft *d, bool flush);
/* Opens, writes and closes. */
[[nodiscard]] bool st_draft_write(struct st_draft *d, const char *path, struct st_str text,
                                  bool flush);
/* Puts a closed draft in the place of the file. A failure discards the draft. */
[[nodiscard]] bool st_draft_commit(struct st_draft *d);
void st_draft_discard(struct st_draft *d);

/* One write at the end of a file that other programs write too. The caller closes `fd`. */
struct st_appending {
    int fd;
    uint64_t size, inode;
    dev_t device;
    char last;     /* byte of the file; a newline if it is empty */
    bool replaced; /* after the write, the path led to another file */
};

/* Follows no symbolic link. */
bool st_appending_open(struct st_appending *a, const char *path, bool create);
/* Flushes. A failure takes the text back, unless another program has written behind it. */
[[nodiscard]] bool st_appending_write(struct st_appending *a, const char *path, struct st_str text);

#endif
