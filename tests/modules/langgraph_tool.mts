// langgraph_tool.mjs INVOICE - a LangGraph.js graph whose scripted model calls a tool twice in parallel.
// It prints the tool's answers. With KILL_AT=effect, it dies inside the tool.
import { appendFileSync } from 'node:fs';
import { AIMessage } from '@langchain/core/messages';
import { tool } from '@langchain/core/tools';
import { MessagesAnnotation, START, StateGraph } from '@langchain/langgraph';
import { ToolNode } from '@langchain/langgraph/prebuilt';
import * as strata from 'strata-coord-client';
import { z } from 'zod';

async function send(invoice: string) {
  appendFileSync(`${process.env.MARKS}/${invoice}`, 'sent\n');
  if (process.env.KILL_AT === 'effect') process.kill(process.pid, 'SIGKILL');
  return `receipt of process ${process.pid}`;
}

const sendInvoice = tool(({ invoice }) => strata.once(`invoice-${invoice}`, () => send(invoice)), {
  name: 'send_invoice',
  description: 'Sends an invoice to its customer.',
  schema: z.object({ invoice: z.string() }),
});

const calls = ['a', 'b'].map(id => ({ id, name: 'send_invoice', args: { invoice: process.argv[2] } }));
const graph = new StateGraph(MessagesAnnotation)
  .addNode('model', () => ({ messages: [new AIMessage({ content: '', tool_calls: calls })] }))
  .addNode('tools', new ToolNode([sendInvoice]))
  .addEdge(START, 'model')
  .addEdge('model', 'tools')
  .compile();

const { messages } = await graph.invoke({ messages: [] });
console.log(JSON.stringify(messages.slice(1).map(message => message.content)));
