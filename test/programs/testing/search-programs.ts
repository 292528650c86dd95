/** The applications that use JSON and search. Each checks its own results. */
import type { Application } from './judging-application.ts';
import { folderOf, type Language, pythonFor } from './languages.ts';

/** LangChain would otherwise send traces if the caller's environment enables them. */
const NO_TRACING = 'LANGSMITH_TRACING_V2=false';

export function inPython(file: string, language: Language = 'search-python'): Application {
  return {
    language,
    command: ['env', NO_TRACING, `PYTHONPATH=${folderOf('python')}`, pythonFor(language), file],
  };
}

function inJavaScript(file: string): Application {
  return { language: 'search-node', command: ['env', NO_TRACING, process.execPath, file] };
}

export const SEARCH_PROGRAMS: Readonly<Record<string, Application>> = {
  'LangGraph for Python': inPython('langgraph_app.py'),
  "LangGraph's conformance suite": inPython('conformance.py'),
  'LangChain for Python': inPython('langchain_app.py', 'langchain'),
  'Redis OM for Python': inPython('redis_om_app.py'),
  RedisVL: inPython('redisvl_app.py'),
  LlamaIndex: inPython('llamaindex_app.py', 'llamaindex'),
  mem0: inPython('mem0_app.py', 'older-redisvl'),
  "LangGraph's asynchronous store": inPython('langgraph_async_store.py', 'older-redisvl'),
  'LangGraph for JavaScript': inJavaScript('langgraph.mjs'),
  'LangChain for JavaScript': inJavaScript('langchain.mjs'),
  'Redis OM for JavaScript': inJavaScript('redis-om.mjs'),
};
