//! `crictl images`: lists the images.

use super::super::outcome::{ProgramError, failure};
use super::output::{short, table};
use crate::machine::{Machine, digest};
use labkit_flags::CommandLine;
use labkit_images::ImageName;

pub(super) fn list(machine: &Machine, options: &CommandLine) -> Result<String, ProgramError> {
    let mut images = machine.images();
    if let Some(text) = options.operands.first() {
        let wanted = ImageName::parse(text).or_else(|why| failure(1, why))?;
        let has_tag = text.rsplit('/').next().is_some_and(|last| last.contains(':'));
        images.retain(
            |_, own| if has_tag { own.name == wanted } else { own.name.repository == wanted.repository },
        );
    }
    let rows = images.into_iter().map(|(name, image)| {
        let (id, tag) = (digest(&name), image.name.tag().unwrap_or("<none>").to_owned());
        (
            format!("sha256:{id}"),
            vec![image.name.repository, tag, short(&id), size(image.declared.size_bytes)],
        )
    });
    Ok(table(options, &["IMAGE", "TAG", "IMAGE ID", "SIZE"], rows.collect()))
}

/// Formats a size with three digits and a decimal unit.
fn size(bytes: u64) -> String {
    let power = (bytes.max(1).ilog10() / 3).min(3);
    let value = bytes as f64 / 1000_u64.pow(power) as f64;
    let scale = if value >= 100.0 {
        1.0
    } else if value >= 10.0 {
        10.0
    } else {
        100.0
    };
    format!("{}{}", (value * scale).round() / scale, ["B", "kB", "MB", "GB"][power as usize])
}

#[cfg(test)]
mod tests {
    #[test]
    fn sizes_have_three_digits() {
        assert_eq!([0, 320_368, 2_160_000, 72_249_000].map(super::size), ["0B", "320kB", "2.16MB", "72.2MB"]);
    }
}
