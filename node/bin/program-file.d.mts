export function programFile(program: string): string;
export function bundledFile(program: string): string;
