// The values that the application stores. Each follows from its number, so a check need not keep it.
'use strict';

const valueOf = number => `${number}:`.padEnd(200, 'x');

module.exports = { valueOf };
