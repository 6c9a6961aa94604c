// The ESLint settings of the web UI and of its tests in tests/web.
import js from '@eslint/js';

const names = `document window location localStorage sessionStorage fetch URL URLSearchParams crypto
  setTimeout setInterval clearInterval Node Element HTMLElement ResizeObserver matchMedia FormData
  getComputedStyle devicePixelRatio console process AbortController performance MutationObserver
  Blob File DataTransfer Event TextDecoderStream Buffer PerformanceObserver KeyboardEvent
  TextDecoder clearTimeout history HTMLButtonElement BroadcastChannel HTMLInputElement
  HTMLSelectElement HTMLTextAreaElement HTMLAnchorElement TextEncoder CustomEvent
  requestAnimationFrame navigator Response IntersectionObserver`;
const globals = Object.fromEntries(names.split(/\s+/).map((name) => [name, 'readonly']));

export default [js.configs.recommended, {languageOptions: {globals}}];
