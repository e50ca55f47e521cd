/*
 * work_ticks.h - lets a program show that a long step goes on, however deep in the engine the work is.
 *
 * Whatever reads a record or a row calls st_work_tick(). The listener belongs to the process, so only a
 * program whose work is in one thread may set it.
 */
#ifndef ST_WORK_TICKS_H
#define ST_WORK_TICKS_H

/* `listen` runs with locks held, and must not call the library. NULL removes it. `arg` is borrowed until then. */
void st_work_ticks_listen(void (*listen)(void *arg), void *arg);
void st_work_tick(void);

#endif
