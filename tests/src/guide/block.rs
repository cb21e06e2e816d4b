//! Command blocks in a page: code fences that start with `sh test`, and comments that rerun a named block.

use std::collections::BTreeMap;

use anyhow::{Context as _, Result, ensure};

/// A block of shell commands to run.
#[derive(Clone, Debug, Default)]
pub struct CommandBlock {
    /// The number of the block's first line in the page.
    pub line: usize,
    /// The names of the hosts to run it on, in order.
    pub hosts: Vec<String>,
    /// The name under which its output is saved.
    pub save_as: Option<String>,
    /// The name of a saved output to use as standard input.
    pub stdin: Option<String>,
    /// The commands.
    pub text: String,
}

fn parse_attributes(attribute_text: &str) -> BTreeMap<&str, &str> {
    attribute_text.split_whitespace().filter_map(|word| word.split_once('=')).collect()
}

fn new_block(line: usize, attribute_text: &str) -> CommandBlock {
    let attributes = parse_attributes(attribute_text);
    let attribute = |name: &str| attributes.get(name).map(|value| (*value).to_owned());
    let target_hosts = attributes.get("on").map(|hosts| hosts.split(',').map(str::to_owned).collect());
    CommandBlock {
        line,
        hosts: target_hosts.unwrap_or_default(),
        save_as: attribute("save"),
        stdin: attribute("stdin"),
        text: String::new(),
    }
}

/// Extracts a section, from its heading to the next heading of the same or a higher level. All other lines are left
/// empty, so that line numbers are preserved.
///
/// # Errors
/// When the page has no such heading.
pub fn extract_section(page: &str, heading: &str) -> Result<String> {
    let level = heading.chars().take_while(|character| *character == '#').count();
    let is_boundary =
        |line: &str| line.starts_with('#') && line.chars().take_while(|character| *character == '#').count() <= level;
    let mut is_in_section = false;
    let mut found = false;
    let mut fenced = false;
    let mut out = String::new();
    for line in page.lines() {
        fenced ^= line.starts_with("```") || line == "-->" || (line.starts_with("<!-- test ") && !line.contains("-->"));
        if !fenced && is_boundary(line) {
            is_in_section = line == heading;
            found |= is_in_section;
        }
        out.push_str(if is_in_section { line } else { "" });
        out.push('\n');
    }
    ensure!(found, "no heading {heading:?}");
    Ok(out)
}

/// Parses the command blocks of a page, in order. A comment that starts with `<!-- test on=HOST` and is closed by a
/// line `-->` is a block that is hidden from readers: it brings about the situation that the page describes.
///
/// # Errors
/// When a comment refers to a block that does not exist.
pub fn parse(page: &str) -> Result<Vec<CommandBlock>> {
    let mut blocks_by_name: BTreeMap<String, CommandBlock> = BTreeMap::new();
    let mut blocks = Vec::new();
    let mut lines = page.lines().enumerate();
    while let Some((number, line)) = lines.next() {
        if let Some(attribute_text) = line.strip_prefix("```sh test") {
            let mut parsed_block = new_block(number + 1, attribute_text);
            let text: Vec<&str> = lines.by_ref().map(|(_, line)| line).take_while(|line| *line != "```").collect();
            parsed_block.text = text.join("\n");
            if let Some(name) = parse_attributes(attribute_text).get("name") {
                blocks_by_name.insert((*name).to_owned(), parsed_block.clone());
            }
            blocks.push(parsed_block);
        } else if let Some(attribute_text) =
            line.strip_prefix("<!-- test ").filter(|attribute_text| !attribute_text.contains("-->"))
        {
            let mut parsed_block = new_block(number + 1, attribute_text);
            let text: Vec<&str> = lines.by_ref().map(|(_, line)| line).take_while(|line| *line != "-->").collect();
            parsed_block.text = text.join("\n");
            blocks.push(parsed_block);
        } else if let Some(attribute_text) = line.strip_prefix("<!-- test ") {
            let attribute_text = attribute_text.trim_end_matches("-->");
            let name = parse_attributes(attribute_text).get("run").copied().context("a comment names no block")?;
            let referenced = blocks_by_name.get(name).with_context(|| format!("no block is called {name}"))?;
            blocks.push(CommandBlock {
                line: number + 1,
                hosts: new_block(0, attribute_text).hosts,
                ..referenced.clone()
            });
        }
    }
    ensure!(!page.contains("```shell test"), "a block that is to be run must use the language sh");
    Ok(blocks)
}

/// Returns the contents of the first code block in the given language.
///
/// # Errors
/// When there is no such block.
pub fn extract_example(page: &str, language: &str) -> Result<String> {
    let fence = format!("```{language}");
    let mut lines = page.lines().skip_while(|line| *line != fence);
    lines.next().with_context(|| format!("no example in {language}"))?;
    Ok(lines.take_while(|line| *line != "```").flat_map(|line| [line, "\n"]).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    const PAGE: &str =
        "# P\n## A\n```sh test on=a\n# not a heading\none\n```\n## B\n<!-- test on=b,c\ntwo\nthree\n-->\n### C\nx\n";

    #[test]
    fn hidden_blocks_are_parsed_in_page_order() {
        let blocks = parse(PAGE).unwrap();
        assert_eq!(blocks.len(), 2);
        assert_eq!((blocks[1].line, blocks[1].text.as_str(), blocks[1].hosts.len()), (8, "two\nthree", 2));
    }

    #[test]
    fn a_section_keeps_its_line_numbers() {
        let blocks = parse(&extract_section(PAGE, "## B").unwrap()).unwrap();
        assert_eq!((blocks.len(), blocks[0].line), (1, 8));
        assert!(extract_section(PAGE, "## B").unwrap().contains("### C"));
        assert_eq!(parse(&extract_section(PAGE, "## A").unwrap()).unwrap()[0].text, "# not a heading\none");
        assert!(extract_section(PAGE, "## D").is_err());
    }
}
