// Preact and htm for the other modules. index.html loads Preact as plain scripts, because the module of its hooks needs
// an import map, which the content security policy forbids.

import htm from '../vendor/htm/htm.module.js';

export const {createContext, render} = globalThis.preact;
export const {useContext, useEffect, useLayoutEffect, useMemo, useRef, useState} = globalThis.preactHooks;
export const html = htm.bind(globalThis.preact.h);
