# chart.awk - draws tables of figures as the README's SVG. Each table is a band, with a panel for each of its rows and a
# bar for each client. The lines of text below the tables, which give the conditions, stand below the bands.
# It has its own background, which is light or dark as the reader prefers.
BEGIN {
    FS = " *[|] *"
    WIDTH = 920; NAME = 285; FIGURE = 85; LETTER = 8.5; LINE = 22; MARGIN = 10
    top = MARGIN + 16
}

function text(x, y, class, words) {
    body = body sprintf("<text x=\"%d\" y=\"%d\" class=\"%s\">%s</text>\n", x, y, class, words)
}

function bar(x, y, width, colour) {
    body = body sprintf("<rect x=\"%d\" y=\"%d\" width=\"%.0f\" height=\"16\" fill=\"%s\"/>\n", x, y - 13, width, colour)
}

# The cells of a row have one unit, and begin with the figure.
function number(cell) {
    gsub(/,/, "", cell)
    return cell + 0
}

# A title that is too wide begins on the line above.
function title(x, y, width, words,    first) {
    if (length(words) * LETTER > width) {
        first = substr(words, 1, int(width / LETTER))
        sub(/ [^ ]*$/, "", first)
        text(x, y - 18, "title", first)
        words = substr(words, length(first) + 2)
    }
    text(x, y, "title", words)
}

# The bars are proportional to their figures, and the longest fills the panel.
function panel(row, x, y, width,    client, most, size) {
    title(x, y, width, cells[row, 0])
    for (client = 1; client <= clients; client++) {
        most = number(cells[row, client]) > most ? number(cells[row, client]) : most
    }
    for (client = 1; client <= clients; client++) {
        size = most > 0 ? (width - FIGURE) * number(cells[row, client]) / most : 0
        bar(x, y + LINE * client, size, cells[1, client] ~ /^ddblock/ ? "#2f6fd0" : "#6f7b87")
        text(x + size + 6, y + LINE * client, "figure", cells[row, client])
    }
}

function band(    row, client, width) {
    width = (WIDTH - NAME - 2 * MARGIN) / (rows - 1)
    for (client = 1; client <= clients; client++) {
        text(MARGIN, top + LINE * (client + 1), "name", cells[1, client])
    }
    for (row = 2; row <= rows; row++) {
        panel(row, MARGIN + NAME + width * (row - 2), top + LINE, width)
    }
    top += LINE * (clients + 2)
    rows = 0
}

/^\|/ && !/^\| ---/ {
    rows++
    clients = NF - 3
    for (client = 0; client <= clients; client++) {
        cells[rows, client] = $(client + 2)
    }
}

/^$/ && rows > 0 {
    band()
}

/^[A-Za-z]/ {
    text(MARGIN, top += LINE, "note", $0)
}

END {
    text(MARGIN, top += LINE, "note", "Shorter is better. Each panel has its own linear scale.")
    height = top + MARGIN + 6
    printf "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%d\" height=\"%d\" viewBox=\"0 0 %d %d\" role=\"img\">\n",
        WIDTH, height, WIDTH, height
    print "<title>ddblock compared with other lock clients; shorter is better</title>"
    print "<style>text { font: 14px sans-serif; fill: #57606a } .title { font-weight: bold } .paper { fill: #fff }"
    print "@media (prefers-color-scheme: dark) { .paper { fill: #0d1117 } text { fill: #9ba6b2 } }</style>"
    print "<rect class=\"paper\" width=\"100%\" height=\"100%\" rx=\"6\"/>"
    print body "</svg>"
}
