// How a task has ended, and a line for each of its attempts.

import { h } from './dom.js';
import { block, capital, changeSize, href, prose, repositoryCommits, sentence, span, taskLink, text } from './parts.js';

/** A task that waits out a usage limit may have many. */
const ATTEMPTS_SHOWN = 10;
/** The lander ends a reason with steps for an agent. src/actions/output/job_instructions.c has the same beginnings. */
const STEPS_FOR_AGENTS =
  /To go on:\n {2}strata claim |\nCommit the work, and run `strata done |\nRedo the work on a branch that starts there|, and run: strata done /;

/** @param {WholeTask} task */
function headline({ state, change }) {
  if (change?.undo_state) return `${capital(state)}; its work is still on the target branch, and is to be undone`;
  if (change?.undone_by) return `${capital(state)}; its work is undone`;
  return change?.landed ? `${capital(state)}; its work has landed` : capital(state);
}

/** Why the task is not done, unless its reason or its pending item has the same text in full.
 * @param {WholeTask} task @param {Case | undefined} pending */
function whyNotDone({ diagnosis, reason }, pending) {
  const isToldInFull = diagnosis?.cause === 'failed' ? Boolean(reason) : pending?.kind === 'question';
  return diagnosis && !isToldInFull ? diagnosis.why : '';
}

/** @param {WholeTask} task @param {boolean} inFull With the steps that are meant for an agent.
 * @param {Case | undefined} pending The task's own item. */
export function taskOutcome(task, inFull, pending) {
  const why = whyNotDone(task, pending);
  const reason = inFull ? task.reason : task.reason?.split(STEPS_FOR_AGENTS)[0].trimEnd();
  const size = task.change && changeSize(task.change);
  const commits = repositoryCommits(task.change);
  return h(
    'div.calm',
    { id: 'story' },
    h(
      'p.holds',
      {},
      h('b', { class: task.state === 'failed' && 'bad' }, text(headline(task))),
      task.change?.undone_by && ['by', taskLink({ seq: task.change.undone_by })],
      size && h('a.link', { href: href({ task: String(task.seq), diff: '' }) }, size),
      commits && h('span.soft', {}, text(commits)),
    ),
    why && h('p.why', {}, sentence(why)),
    reason && !why.includes(reason) && block(reason),
    task.result && prose(task.result),
  );
}

/** @param {Attempt} attempt @param {string} part The part of the task's sheet to which it leads. */
export function attemptLine({ task, attempt, review, job, began, ended, cost, ending }, part = 'transcript') {
  const took = span((ended ? Date.parse(ended) : Date.now()) - Date.parse(began));
  return h(
    'p',
    {},
    h('a.link', { href: href({ task, [part]: String(attempt) }) }, `Attempt ${attempt}`, review && ' (review)'),
    h('span.soft', {}, ' ', text(job), `, ${took}`, cost && [', ', text(`${cost.amount} ${cost.unit}`)], ': '),
    text(ending),
  );
}

/** @param {WholeTask} task @param {Attempt[]} attempts @param {boolean} inFull */
export function attemptList(task, attempts, inFull) {
  /** @param {Attempt} attempt */
  function row(attempt) {
    const words = attempt.last_words.trim();
    const isResult = task.result?.includes(words);
    return h(
      'li',
      { key: attempt.attempt },
      attemptLine(attempt),
      attempt.doing && h('p.soft.clamp', {}, 'Now: ', text(attempt.doing)),
      words && !isResult && !attempt.doing && h('div.last-words', {}, h('span.soft', {}, 'Last words: '), prose(words)),
    );
  }

  const tree = task.state === 'failed' && attempts.findLast(attempt => !attempt.review)?.tree;
  return (
    attempts.length > 0 && [
      h('ol.attempts', {}, (inFull ? attempts : attempts.slice(-ATTEMPTS_SHOWN)).map(row)),
      tree && h('p.soft', {}, 'Kept worktree: ', h('code', {}, text(tree))),
    ]
  );
}
