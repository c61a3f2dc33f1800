package dev.topoxy.app.drawing;

import java.util.Collection;

/** A rectangle in a topology diagram. The unit is a pixel at 100 % zoom, and y grows downwards. */
public record Area(int x, int y, int width, int height) {

    /** Returns the smallest area that contains all the given areas, of which there must be at least one. */
    static Area around(Collection<Area> areas) {
        return areas.stream().reduce(Area::union).orElseThrow();
    }

    private Area union(Area other) {
        int left = Math.min(x, other.x);
        int top = Math.min(y, other.y);
        return new Area(left, top, Math.max(right(), other.right()) - left, Math.max(bottom(), other.bottom()) - top);
    }

    int middleX() {
        return x + width / 2;
    }

    Area moved(int right, int down) {
        return new Area(x + right, y + down, width, height);
    }

    public int right() {
        return x + width;
    }

    public int bottom() {
        return y + height;
    }
}
