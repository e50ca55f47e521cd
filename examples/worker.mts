// Takes each ready task, and deploys it at most once. Needs STRATA_URL and STRATA_SECRET (docs/reference/access.md).
import { randomUUID } from 'node:crypto';

const agent = `ts-${randomUUID().slice(0, 8)}`;

// Returns the data, or null if no task is ready. A repeat has the same id, so it writes nothing twice.
async function call(action: string, args: object = {}): Promise<any> {
  const headers = {
    Authorization: `Bearer ${process.env.STRATA_SECRET}`, 'Strata-Agent': agent,
    'Content-Type': 'application/json', 'Idempotency-Key': randomUUID(),
  };
  for (let pause = 0; pause < 8; pause++) {
    await new Promise(resolve => setTimeout(resolve, pause * 1000));
    const request = { method: 'POST', headers, body: JSON.stringify(args), signal: AbortSignal.timeout(60_000) };
    const answer: any = await fetch(`${process.env.STRATA_URL}/v1/${action}`, request)
      .then(response => ([429, 502, 503, 504].includes(response.status) ? null : response.json()))
      .catch(() => null);
    if (answer === null) continue;
    if (!answer.error) return answer.data;
    if (action === 'next' && answer.error.code === 'timeout') return null;
    throw new Error(`${action}: ${answer.error.message}`);
  }
  throw new Error(`${action}: no answer, so its outcome is unknown`);
}

for (let task = await call('next'); task; task = await call('next')) {
  const key = `deploy-${task.seq}`;
  const { answer, token } = await call('op/begin', { key, term_ms: 600_000 });
  if (answer === 'run') {
    await call('op/start', { key, token });
    console.log('deploying', task.title); // the effect; if we die here, a person decides
    await call('op/report', { key, token, result: 'deployed' });
  }

  if (answer === 'run' || answer === 'replay') await call('done', { id: task.seq });
  else await call('fail', { id: task.seq, reason: `${key}: ${answer}` });
}
