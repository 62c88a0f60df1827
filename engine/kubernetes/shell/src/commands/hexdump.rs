//! `hexdump -C`: bytes as hexadecimal numbers and as text.

use labkit_gaps::Gap;

use super::text::content;
use crate::call::{Call, CommandResult};

const LINE: usize = 16;

pub(super) async fn run(call: &Call<'_>) -> CommandResult {
    if !call.has("C") {
        return call.refuse(Gap::only("hexdump", "-C")).await;
    }
    let (mut bytes, mut code) = (Vec::new(), 0);
    for name in call.inputs() {
        match content(call, &name).await {
            Ok(more) => bytes.extend(more),
            Err(message) => code = call.print_error(message).await?,
        }
    }
    call.print(canonical(&bytes)).await?;
    Ok(code)
}

fn canonical(bytes: &[u8]) -> String {
    let mut text = String::new();
    for (index, line) in bytes.chunks(LINE).enumerate() {
        let mut numbers = String::new();
        for (column, byte) in line.iter().enumerate() {
            numbers.push_str(if column == LINE / 2 { " " } else { "" });
            numbers.push_str(&format!(" {byte:02x}"));
        }
        let shown: String =
            line.iter().map(|byte| if (32..127).contains(byte) { char::from(*byte) } else { '.' }).collect();
        text.push_str(&format!("{:08x} {numbers:<51}|{shown}|\n", index * LINE));
    }
    if !bytes.is_empty() {
        text.push_str(&format!("{:08x}\n", bytes.len()));
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bytes_are_aligned() {
        let expected = "00000000  de ca fe ba d0 fe ff                              |.......|\n00000007\n";
        assert_eq!(canonical(&[0xde, 0xca, 0xfe, 0xba, 0xd0, 0xfe, 0xff]), expected);
        assert!(
            canonical(b"0123456789abcdef").starts_with(
                "00000000  30 31 32 33 34 35 36 37  38 39 61 62 63 64 65 66  |0123456789abcdef|\n"
            )
        );
    }
}
