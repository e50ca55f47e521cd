/* musl_context.h - musl lacks makecontext(3). The simulator only needs to call a function on a new stack. */
#ifndef SIM_MUSL_CONTEXT_H
#define SIM_MUSL_CONTEXT_H

#include <ucontext.h>

#if !defined __GLIBC__ && defined __x86_64__
#define getcontext(c)                         ((void)(c))
#define makecontext(c, function, count, a, b) context_make(c, function, a, b)
#define setcontext                            context_enter

static void context_make(ucontext_t *c, void (*function)(void), unsigned a, unsigned b)
{
    greg_t *r = c->uc_mcontext.gregs;
    r[REG_RSP] = (greg_t)((char *)c->uc_stack.ss_sp + c->uc_stack.ss_size);
    r[REG_RIP] = (greg_t)function;
    r[REG_RDI] = a;
    r[REG_RSI] = b;
}

static _Noreturn void context_enter(const ucontext_t *c)
{
    const greg_t *r = c->uc_mcontext.gregs;
    __asm__ volatile("mov %0, %%rsp; call *%1"
                     :
                     : "r"(r[REG_RSP]), "r"(r[REG_RIP]), "D"(r[REG_RDI]), "S"(r[REG_RSI])
                     : "memory");
    __builtin_unreachable();
}
#endif

#endif
