/** Diagrams of topologies: their content, their layout, and output as SVG, DOT and Mermaid. */
@NullMarked
package dev.topoxy.app.drawing;

import org.jspecify.annotations.NullMarked;
