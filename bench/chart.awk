# chart.awk - draws the README's table of figures as SVG: a panel for each row, a bar for each client.
# The lines of text below the table, which give the conditions, stand below the panels.
# It has its own background, which is light or dark as the reader prefers.
BEGIN {
    FS = " *[|] *"
    WIDTH = 420; NAME = 155; BAR = 165; LINE = 22; MARGIN = 10
}

function text(x, y, class, words) {
    printf "<text x=\"%d\" y=\"%d\" class=\"%s\">%s</text>\n", x, y, class, words
}

# The cells of a row have one unit, and begin with the figure.
function number(cell) {
    gsub(/,/, "", cell)
    return cell + 0
}

function is_ours(client) {
    return cells[1, client] ~ /^ddblock/
}

# The figure for which a bar has its full length. The contest between ddblock and the best other client must be
# visible, so if the largest figure would dwarf both, it is twice the larger of the two.
function scale(row,    client, figure, most, best, contest) {
    for (client = 1; client <= clients; client++) {
        figure = number(cells[row, client])
        most = figure > most ? figure : most
        if (is_ours(client)) {
            contest = figure > contest ? figure : contest
        } else {
            best = best == "" || figure < best ? figure : best
        }
    }
    contest = best > contest ? best : contest
    return contest > 0 && most > 3 * contest ? 2 * contest : most
}

function bar(x, y, width, colour) {
    printf "<rect x=\"%d\" y=\"%d\" width=\"%d\" height=\"16\" fill=\"%s\"/>\n", x, y - 13, width, colour
}

# A bar that is too long for the scale ends in three pieces.
function panel(row, x, y,    client, full, width, colour, piece) {
    text(x, y, "title", cells[row, 0])
    full = scale(row)
    for (client = 1; client <= clients; client++) {
        y += LINE
        width = (cells[row, client] ~ /^[0-9]/) + (full > 0 ? BAR * number(cells[row, client]) / full : 0)
        colour = is_ours(client) ? "#2f6fd0" : "#6f7b87"
        text(x, y, "name", cells[1, client])
        bar(x + NAME, y, width > BAR + 1 ? BAR : width, colour)
        if (width > BAR + 1) {
            for (piece = 0; piece < 3; piece++) {
                bar(x + NAME + BAR + 3 + 7 * piece, y, 4 - piece, colour)
            }
            width = BAR + 19
        }
        text(x + NAME + width + 6, y, "figure", cells[row, client])
    }
}

/^\|/ && !/^\| ---/ {
    rows++
    clients = NF - 3
    for (client = 0; client <= clients; client++) {
        cell = $(client + 2)
        cells[rows, client] = rows == 1 && sub(/.* for /, "", cell) ? cell " client" : cell
    }
}

/^[A-Za-z]/ {
    note[++notes] = $0
}

END {
    note[++notes] = "Shorter is better. A bar that ends in pieces is cut short."
    step = LINE * (clients + 2)
    height = step * int(rows / 2) + LINE * notes + 2 * MARGIN
    printf "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%d\" height=\"%d\" viewBox=\"0 0 %d %d\" role=\"img\">\n",
        2 * (WIDTH + MARGIN), height, 2 * (WIDTH + MARGIN), height
    print "<title>ddblock beside other lock clients; shorter is better</title>"
    print "<style>text { font: 14px sans-serif; fill: #57606a } .title { font-weight: bold } .paper { fill: #fff }"
    print "@media (prefers-color-scheme: dark) { .paper { fill: #0d1117 } text { fill: #9ba6b2 } }</style>"
    print "<rect class=\"paper\" width=\"100%\" height=\"100%\" rx=\"6\"/>"
    for (row = 2; row <= rows; row++) {
        panel(row, MARGIN + WIDTH * (row % 2), MARGIN + 16 + step * int((row - 2) / 2))
    }
    for (line = 1; line <= notes; line++) {
        text(MARGIN, height - MARGIN - 6 - LINE * (notes - line), "note", note[line])
    }
    print "</svg>"
}
