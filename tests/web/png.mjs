// Converts a screenshot to a PNG file with a palette, which is a third of the size. Every pixel
// gets the nearest of 256 frequent colours.
import {crc32, deflateSync, inflateSync} from 'node:zlib';

const signature = 8;

/** The pixels of a screenshot: 8 bits each of red, green and blue (PNG specification §9.2). */
function read(png) {
  const [width, height] = [png.readUInt32BE(16), png.readUInt32BE(20)];
  if (png[24] !== 8 || png[25] !== 2) throw new Error('it is no screenshot');
  const data = [];
  for (let at = signature; at < png.length; at += 12 + png.readUInt32BE(at))
    if (png.toString('latin1', at + 4, at + 8) === 'IDAT')
      data.push(png.subarray(at + 8, at + 8 + png.readUInt32BE(at)));
  const raw = inflateSync(Buffer.concat(data));
  const stride = 3 * width;
  const pixels = Buffer.alloc(stride * height);
  for (let y = 0; y < height; ++y)
    for (let x = 0; x < stride; ++x) {
      const at = y * stride + x;
      const [left, up] = [x < 3 ? 0 : pixels[at - 3], y ? pixels[at - stride] : 0];
      const corner = x < 3 || !y ? 0 : pixels[at - stride - 3];
      const near = [left, up, corner].map((one) => Math.abs(left + up - corner - one));
      const paeth = near[0] <= near[1] && near[0] <= near[2] ? left : near[1] <= near[2] ? up :
        corner;
      pixels[at] = raw[y * (stride + 1) + 1 + x] +
        [0, left, up, (left + up) >> 1, paeth][raw[y * (stride + 1)]];
    }
  return {width, height, pixels};
}

function chunk(type, data) {
  const body = Buffer.concat([Buffer.from(type), data]);
  const ends = Buffer.alloc(8);
  ends.writeUInt32BE(data.length, 0);
  ends.writeUInt32BE(crc32(body), 4);
  return Buffer.concat([ends.subarray(0, 4), body, ends.subarray(4)]);
}

/** @param {Buffer} png */
export function withPalette(png) {
  const {width, height, pixels} = read(png);
  const counts = new Map();
  for (let at = 0; at < pixels.length; at += 3) {
    const colour = pixels.readUIntBE(at, 3);
    counts.set(colour, (counts.get(colour) ?? 0) + 1);
  }
  const parts = (colour) => [colour >> 16, (colour >> 8) & 255, colour & 255];
  // Saturated colours get more weight, so that a small green dot stays green.
  const strength = (colour) => 1 + Math.max(...parts(colour)) - Math.min(...parts(colour));
  const palette = [...counts.keys()].sort((a, b) =>
    counts.get(b) * strength(b) - counts.get(a) * strength(a)).slice(0, 256);
  const distance = (a, b) => parts(a).reduce((sum, part, i) => sum + (part - parts(b)[i]) ** 2, 0);
  const nearest = new Map();
  for (const colour of counts.keys()) {
    const distances = palette.map((one) => distance(one, colour));
    nearest.set(colour, distances.indexOf(Math.min(...distances)));
  }
  const rows = Buffer.alloc((width + 1) * height); // Each row begins with the filter type 0 (none).
  for (let at = 0; at < width * height; ++at)
    rows[at + 1 + Math.floor(at / width)] = nearest.get(pixels.readUIntBE(3 * at, 3));
  const head = Buffer.from(png.subarray(16, 29));
  head[9] = 3; // The colour type 3 means that pixels are indexes into the palette.
  return Buffer.concat([png.subarray(0, signature), chunk('IHDR', head),
    chunk('PLTE', Buffer.from(palette.flatMap(parts))),
    chunk('IDAT', deflateSync(rows, {level: 9})),
    chunk('IEND', Buffer.alloc(0))]);
}
